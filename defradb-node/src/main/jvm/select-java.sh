# bin/defradb sources this file, which selects the Java of a package or else that of the machine.
# It sets $java and $version, and puts the program and the options for that Java before the arguments.
runtime=$home/runtime java=$home/runtime/bin/java version=
if [ -x "$java" ]; then # a package, whose runtime contains the program
  set -- "-Djava.library.path=$lib/native" --enable-native-access=io.defradb $DEFRADB_JAVA_OPTS -m io.defradb/$main "$@"
else # -jar would read the jar's index twice
  natives=${DEFRADB_CACHE:-$lib/native}
  set -- "-Ddefradb.native.directory=$natives" "-Djava.library.path=$natives${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}" $DEFRADB_JAVA_OPTS -cp "$lib/defradb.jar" $main "$@"
  java=${JAVA_HOME:+$JAVA_HOME/bin/java}
  [ -x "$java" ] || java=$(command -v java) || fail "DefraDB needs Java 25 or newer, and there is no java on PATH"
  runtime=$(readlink -f "$java" 2>/dev/null) && runtime=${runtime%/bin/java} || runtime=${java%/bin/java}
fi
[ -e /proc/self ] || export LD_LIBRARY_PATH="$runtime/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}" # as in a chroot

while IFS='="' read -r name _ value _; do [ "$name" != JAVA_VERSION ] || version=$value; done 2>/dev/null <"$runtime/release"
[ -n "$version" ] || version=$("$java" -version 2>&1 | sed -n 's/.* version "\([0-9.]*\).*/\1/p') # as on macOS
version=${version:-25}
[ "${version%%.*}" -ge 25 ] 2>/dev/null || fail "DefraDB needs Java 25 or newer, and $java is Java $version. Install it, or set JAVA_HOME"
