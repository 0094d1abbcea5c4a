# Thin: Maven builds, this only gives a newcomer the words of the guide.
PREFIX ?= $(HOME)/.local
path ?= .
slower = echo "Nodes will start more slowly: Java made no archive of loaded classes" >&2

.PHONY: build program test dist packages libraries images install uninstall tls-certs clean

build: program
	@bin/defradb --prepare || $(slower)

program:
	mvn -q -B -DskipTests -pl defradb-node -am package

test:
	mvn -B verify

# The files of a release, in tools/distribution/target/packages. docs/contributing.md explains the variables.
dist:
	@rm -rf tools/distribution/target/packages
	@$(MAKE) --no-print-directory packages
	@$(MAKE) --no-print-directory libraries
	@ls -lh tools/distribution/target/packages

# Packages with a Java runtime of their own, for this machine or for the platform of the folder jmods.
packages:
	@tools/distribution/src/release/packages "$(jmods)" "$(requests)" "$(archives)"

# The connectors, defradb-compare, and the libraries with their sources and Javadoc. With Node.js, the adapter for RxDB, too.
libraries:
	mvn -q -B -ntp -DskipTests -Prelease \
	  -pl connect-source,connect-sink,connect-iceberg,tools/compare,libraries/junit,libraries/spring-boot-starter -am package
	@tools/distribution/src/release/libraries tools/distribution/target/packages
	@tools/distribution/src/release/rxdb tools/distribution/target/packages

# Container images of the packages' program and of a Connect worker with both connectors, as archives
# beside the packages. NODE_BASE and CONNECT_BASE replace the base images, see tools/distribution/src/images/build.
images:
	@[ -d tools/distribution/target/defradb ] || { echo "first make packages: make dist" >&2; exit 1; }
	mvn -q -B -DskipTests -pl connect-source,connect-sink,tools/quickstart-app -am package
	tools/distribution/src/images/build
	@ls -lh tools/distribution/target/packages/*.image.tar.gz

install: program
	@mkdir -p "$(PREFIX)/bin"
	@rm -rf "$(PREFIX)/lib/defradb"
	@mkdir -p "$(PREFIX)/lib/defradb/lib"
	@cp -R defradb-node/target/defradb/bin defradb-node/target/defradb/LICENSE "$(PREFIX)/lib/defradb"
	@cp -R defradb-node/target/defradb/lib/*.jar defradb-node/target/defradb/lib/jvm "$(PREFIX)/lib/defradb/lib"
	@ln -sf "$(PREFIX)/lib/defradb/bin/defradb" "$(PREFIX)/bin/defradb"
	@"$(PREFIX)/bin/defradb" --prepare || $(slower)
	@echo "installed $(PREFIX)/bin/defradb"
	@case ":$$PATH:" in *":$(PREFIX)/bin:"*) ;; *) echo "add it to PATH:  export PATH=\"$(PREFIX)/bin:\$$PATH\"" ;; esac

uninstall:
	rm -rf "$(PREFIX)/lib/defradb" "$(PREFIX)/bin/defradb"

# make tls-certs path="~/.defradb/certs": a key and a certificate of its own, for localhost.
tls-certs:
	@dir='$(path)'; case "$$dir" in "~"*) dir="$$HOME$${dir#\~}" ;; esac; \
	mkdir -p "$$dir" && \
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 365 \
	  -subj "/CN=localhost" -addext "subjectAltName=DNS:localhost,IP:127.0.0.1" \
	  -keyout "$$dir/server.key" -out "$$dir/server.crt" 2>/dev/null && \
	chmod 600 "$$dir/server.key" && echo "wrote $$dir/server.key and $$dir/server.crt"

clean:
	mvn -q -B clean
