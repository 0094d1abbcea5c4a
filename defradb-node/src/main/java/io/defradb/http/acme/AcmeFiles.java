package io.defradb.http.acme;

import io.defradb.error.DefraException;
import io.defradb.error.FileReason;
import io.defradb.file.AbandonedFiles;
import io.defradb.file.FileSync;
import io.defradb.file.PrivateFiles;
import io.defradb.http.tls.TlsContext;
import io.defradb.http.tls.TlsSettings;
import io.defradb.logging.Loggers;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.bouncycastle.util.io.pem.PemWriter;
import org.slf4j.Logger;

/**
 * Stores the account's key and the certificate in files that only their owner can read. A
 * certificate shares a file with its key, so that a crash cannot separate them.
 */
final class AcmeFiles {
  private static final Logger LOG = Loggers.get("http");

  private final AcmeSettings settings;

  AcmeFiles(AcmeSettings settings) {
    this.settings = settings;
  }

  /** Returns the stored certificate, or nothing if the servers could not use it. */
  Optional<X509Certificate> certificate() {
    Path file = settings.certificateFile();
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(new TlsContext(new TlsSettings(file, file)).certificate());
    } catch (DefraException unusable) {
      LOG.atWarn()
          .addKeyValue("Error", unusable.getMessage())
          .log("The stored TLS certificate is unusable");
      return Optional.empty();
    }
  }

  void storeCertificate(KeyPair key, List<X509Certificate> chain)
      throws IOException, GeneralSecurityException {
    if (chain.isEmpty() || !chain.getFirst().getPublicKey().equals(key.getPublic())) {
      throw new GeneralSecurityException("the authority sent no certificate for the node's key");
    }
    var text = new StringBuilder(pem("PRIVATE KEY", key.getPrivate().getEncoded()));
    for (X509Certificate certificate : chain) {
      text.append(pem("CERTIFICATE", certificate.getEncoded()));
    }
    replace(settings.certificateFile(), text.toString());
  }

  /** Returns the key of the account, which the first call generates. */
  KeyPair accountKey() throws IOException, GeneralSecurityException {
    Path file = settings.accountFile();
    if (Files.notExists(file)) {
      KeyPair key = generateKey();
      replace(
          file,
          pem("PUBLIC KEY", key.getPublic().getEncoded())
              + pem("PRIVATE KEY", key.getPrivate().getEncoded()));
      return key;
    }
    String text = Files.readString(file, StandardCharsets.ISO_8859_1);
    try (var sections = new PemReader(new StringReader(text))) {
      KeyFactory keys = KeyFactory.getInstance("EC");
      return new KeyPair(
          keys.generatePublic(new X509EncodedKeySpec(next(sections))),
          keys.generatePrivate(new PKCS8EncodedKeySpec(next(sections))));
    } catch (IOException | GeneralSecurityException | DecoderException damaged) {
      throw new IOException(file + " is damaged; delete it to create a new account", damaged);
    }
  }

  private static byte[] next(PemReader sections) throws IOException {
    PemObject section = sections.readPemObject();
    if (section == null) {
      throw new IOException("a key is missing");
    }
    return section.getContent();
  }

  static KeyPair generateKey() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static String pem(String title, byte[] der) throws IOException {
    var text = new StringWriter();
    try (var writer = new PemWriter(text)) {
      writer.writeObject(new PemObject(title, der));
    }
    return text.toString();
  }

  /** Replaces a file atomically and durably. */
  static void replace(Path file, String text) throws IOException {
    Path folder = Objects.requireNonNull(file.getParent());
    try {
      PrivateFiles.makeFolder(folder);
      AbandonedFiles.deleteOld(folder, ".", ".part");
      Path part = Files.createTempFile(folder, ".", ".part", PrivateFiles.file());
      Files.writeString(part, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      FileSync.sync(folder);
    } catch (IOException e) {
      throw new IOException("write " + file + ": " + FileReason.of(e));
    }
  }
}
