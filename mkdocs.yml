# The documentation site. `./test --suite docs` builds it in artifacts/site.
site_name: Clarion
site_description: A load balancer for bare-metal Kubernetes clusters, with layer 2, BGP, Ingress and Gateway API support.
site_url: https://clarion-lb.dev/
repo_url: https://github.com/clarion-lb/clarion
edit_uri: edit/main/docs/
site_dir: artifacts/site
strict: true

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

# architecture.md links to the list of decision records.
not_in_nav: |
  /decisions/*.md

theme:
  name: material
  # Use the system fonts, so that the site does not download any.
  font: false
  icon:
    logo: material/bullhorn
  features:
    - content.code.copy
    - navigation.footer
    - navigation.tabs
    - navigation.top
    - search.highlight
    - search.suggest
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle:
        icon: material/weather-night
        name: Switch to dark mode
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle:
        icon: material/weather-sunny
        name: Switch to light mode

hooks:
  - build/release_commands.py

extra_css:
  - stylesheets/extra.css

plugins:
  # Applies docs/decisions/.meta.yml, which excludes the decision records from the search.
  - meta
  - search

# Only syntax that GitHub also renders is enabled.
markdown_extensions:
  - tables
  - toc:
      permalink: true
      toc_depth: 3
      # Produce the same anchors as GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

nav:
  - Home: index.md
  - Getting started:
      - Installation: getting-started/installation.md
      - Your first Service: getting-started/first-service.md
      - Your first BGP peer: getting-started/first-bgp-peer.md
      - Your first Ingress: getting-started/first-ingress.md
      - Your first Gateway: getting-started/first-gateway.md
      - HTTPS and a login: getting-started/https.md
      - Try the lab: getting-started/lab.md
  - Concepts:
      - IP address allocation: concepts/allocation.md
      - Layer 2 and failover: concepts/layer2.md
      - BGP and ECMP: concepts/bgp.md
      - Health: concepts/health.md
      - Ingress and Gateway API: concepts/gateway.md
      - Comparison: concepts/comparison.md
      - Glossary: concepts/glossary.md
  - Guides:
      - Installation:
          - Build and distribute the image: guides/image.md
          - Distributions and CNI plugins: guides/distributions.md
          - Deploy with Argo CD or Flux: guides/gitops.md
          - Install in another namespace: guides/custom-namespace.md
          - Uninstall Clarion: guides/uninstall.md
      - Load balancer:
          - Manage address pools: guides/address-pools.md
          - Configure layer 2 mode: guides/layer2.md
          - Configure BGP mode: guides/bgp.md
          - Configure BGP peers: guides/bgp-peers.md
          - Configure your router: guides/bgp-routers.md
      - Ingress and Gateway API:
          - Use Ingress: guides/ingress.md
          - Recipes: guides/recipes.md
          - Use Gateway API: guides/gateway.md
          - Share the proxies between teams: guides/gateway-sharing.md
          - External authentication: guides/external-auth.md
      - Availability:
          - Drain a node for maintenance: guides/node-maintenance.md
          - Prepare for node failures: guides/high-availability.md
          - Enable stable flows: guides/stable-flows.md
          - Virtual IP for the API server: guides/control-plane-vip.md
          - Back up and restore: guides/backup-and-restore.md
      - Migration:
          - From MetalLB: guides/migrate-from-metallb.md
          - From Cilium: guides/migrate-from-cilium.md
          - From kube-vip or PureLB: guides/migrate-from-kube-vip.md
          - From ingress-nginx: guides/migrate-from-ingress-nginx.md
          - From Envoy Gateway: guides/migrate-from-envoy-gateway.md
          - From Traefik: guides/migrate-from-traefik.md
  - Reference:
      - Custom resources: reference/crds.md
      - Annotations: reference/annotations.md
      - Helm values: reference/helm-values.md
      - Configuration: reference/configuration.md
      - CLI: reference/cli.md
      - Ports: reference/ports.md
      - Load balancer:
          - Layer 2 behavior: reference/layer2.md
          - Stable flows: reference/stable-flows.md
          - Admission webhook: reference/admission-webhook.md
      - Ingress and Gateway API:
          - Routing: reference/routing.md
          - Policies: reference/policies.md
          - Sign-in: reference/sign-in.md
          - TLS: reference/tls.md
          - Limits and timeouts: reference/limits.md
          - Errors: reference/errors.md
          - Access log: reference/access-log.md
          - Ingress support: reference/ingress.md
          - Gateway API support: reference/gateway-api.md
      - Other products:
          - ingress-nginx annotations: reference/nginx-annotations.md
          - nginx snippets: reference/nginx-snippets.md
          - Differences from nginx: reference/nginx-differences.md
          - Settings of other products: reference/foreign-policies.md
          - Migration report: reference/migration-report.md
      - Metrics: reference/metrics.md
      - Reasons: reference/reasons.md
      - Compatibility policy: reference/compatibility.md
  - Operations:
      - Troubleshooting: operations/troubleshooting.md
      - Testing load balancer IPs: operations/check.md
      - Using the CLI: operations/cli.md
      - Monitoring: operations/monitoring.md
      - Upgrades: operations/upgrades.md
      - Large clusters: operations/large-clusters.md
      - Security: operations/security.md
  - Benchmarks: benchmarks/index.md
  - Contributing:
      - Architecture: architecture.md
      - Development: development.md
      - Style guide: style-guide.md
      - Security guarantees: security-guarantees.md
      - Failover invariants: invariants.md
