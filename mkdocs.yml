# The site of the manual. Its navigation is derived from docs/README.md. docs/contributing.md says how to build it.
site_name: DefraDB for the JVM
site_dir: target/manual-site
use_directory_urls: false
hooks: [tools/site/hooks.py]

# The site loads nothing from other hosts, so it has no web fonts, no repo_url and no plugin "offline".
theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.sections, navigation.footer, search.highlight, content.code.copy]

plugins:
  # Punctuation ends a word, so that a search for quickstart finds ./quickstart.
  - search:
      separator: '[\s\-,:;!?=\[\]()"`/]+|\.(?!\d)|&[lg]t;'

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # These anchors equal GitHub's.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

not_in_nav: |
  /reference/production.md
  /repository/README.md
  /repository/SECURITY.md

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
