package io.defradb.node;

import io.defradb.http.Auditor;
import io.defradb.http.login.Logins;
import java.security.SecureRandom;

/** The parts of a node that authenticate the callers of its HTTP API and record their requests. */
record CallerChecks(Logins logins, Auditor auditor, SecureRandom random) {}
