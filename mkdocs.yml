# The site that .ci/site builds. Its pages have the paths that they have in the repository.
site_name: Cusinart
docs_dir: docs
site_dir: target/site
use_directory_urls: false
strict: true
hooks:
  - .ci/site-hooks.py

theme:
  name: material
  font: false # would be loaded from another site
  features:
    - navigation.tabs
    - search.highlight
extra:
  generator: false
extra_css:
  - site.css

plugins:
  - search:
      # Also finds mapAll in engine.mapAll(…).
      separator: '[\s\-.,()]+'

markdown_extensions:
  - tables
  - sane_lists
  - toc:
      permalink: true
      # The anchors that Git hosts generate, so that a link works in both places.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        # With the class "mermaid", the theme would load Mermaid from another site.
        - name: mermaid
          class: diagram
          format: !!python/name:pymdownx.superfences.fence_div_format

# A page that is not listed here must be linked from another page.
nav:
  - Start:
      - Overview: README.md
      - docs/guide/first-steps.md
      - docs/guide/several-machines.md
      - docs/guide/edit-and-run.md
      - docs/guide/programs-on-workers.md
      - docs/guide/library.md
      - docs/guide/applications.md
      - docs/guide/spring-boot.md
      - docs/comparison.md
      - docs/glossary.md
  - Programs:
      - docs/guide/computations.md
      - docs/guide/types.md
      - docs/guide/jobs.md
      - docs/guide/placement.md
      - docs/guide/dataflow.md
      - docs/guide/reading-files.md
      - docs/guide/tasks-and-state.md
      - docs/guide/clients.md
      - docs/guide/cookbook.md
      - docs/guide/testing.md
  - State and services:
      - docs/guide/choosing-state.md
      - docs/guide/state.md
      - docs/guide/entities.md
      - docs/guide/state-machines.md
      - docs/guide/key-value-store.md
      - docs/guide/key-value-tour.md
      - docs/guide/commit-log.md
      - docs/guide/file-store.md
      - docs/guide/chat.md
      - docs/guide/peer-actors.md
      - docs/guide/services.md
  - Operations:
      - docs/checklist.md
      - docs/installation.md
      - docs/operations.md
      - docs/hosts.md
      - docs/security.md
      - docs/live-settings.md
      - docs/guide/dashboard.md
      - docs/metrics.md
      - docs/shards.md
      - docs/guide/self-healing.md
      - docs/deployment.md
      - docs/guide/slurm.md
      - docs/upgrading.md
  - Reference:
      - docs/commands.md
      - docs/settings.md
      - docs/limits.md
      - docs/failures.md
      - docs/log-messages.md
      - docs/client-connections.md
      - CHANGELOG.md
  - Javadoc: api/index.html
  - Development:
      - CONTRIBUTING.md
      - docs/architecture.md
      - docs/decisions/README.md
      - docs/decisions/load-bearing.md
      - docs/protocols/README.md
      - docs/upgrading-pekko.md
      - Benchmarks: benchmarks/README.md
