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
  - Tutorial:
      - Overview: README.md
      - docs/guide/first-steps.md
      - examples/README.md
      - All pages: docs/README.md
  - Guides:
      - Writing programs:
          - docs/guide/choosing.md
          - docs/guide/computations.md
          - docs/guide/types.md
          - docs/guide/jobs.md
          - docs/guide/isolation.md
          - docs/guide/placement.md
          - docs/guide/spawned-actors.md
          - docs/guide/dataflow.md
          - docs/guide/reading-files.md
          - docs/guide/cookbook.md
          - docs/guide/testing.md
      - Running programs:
          - docs/guide/edit-and-run.md
          - docs/guide/several-machines.md
          - docs/guide/programs-on-workers.md
          - docs/guide/library.md
          - docs/guide/applications.md
          - docs/guide/spring-boot.md
          - docs/guide/pekko.md
      - State:
          - docs/guide/choosing-state.md
          - docs/guide/tasks-and-state.md
          - docs/guide/state.md
          - docs/guide/entities.md
          - docs/guide/state-machines.md
          - docs/guide/clients.md
      - Services:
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
      - docs/glossary.md
      - docs/comparison.md
      - CHANGELOG.md
      - Javadoc: api/index.html
      - Problems:
          - docs/failures.md
          - docs/health-checks.md
          - docs/log-messages.md
      - Programs:
          - docs/what-is-copied.md
          - docs/task-reference.md
          - docs/shipped-code.md
          - docs/drivers.md
          - docs/dataset-reference.md
          - docs/text-files.md
          - docs/other-libraries.md
      - State and services:
          - docs/changing-stored-classes.md
          - docs/commit-log-reference.md
      - Development:
          - CONTRIBUTING.md
          - docs/internals/README.md
          - docs/internals/architecture.md
          - docs/internals/decisions/README.md
          - docs/internals/decisions/load-bearing.md
          - docs/internals/protocols/README.md
          - docs/internals/upgrading-pekko.md
          - Benchmarks: benchmarks/README.md
