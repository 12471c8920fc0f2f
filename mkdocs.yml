# The documentation site. `./test --suite docs` builds it in artifacts/site.
site_name: Clarion
site_description: A load balancer for bare-metal Kubernetes clusters, with layer 2, BGP, Ingress and Gateway API support.
repo_url: https://github.com/clarion-lb/clarion
edit_uri: edit/main/docs/
site_dir: artifacts/site
strict: true

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

# decisions/README.md links to the individual records.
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

extra_css:
  - stylesheets/extra.css

plugins:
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
      - Try the lab: getting-started/lab.md
      - Installation: getting-started/installation.md
      - Your first Service: getting-started/first-service.md
      - Your first BGP peer: getting-started/first-bgp-peer.md
      - Your first Gateway: getting-started/first-gateway.md
  - Concepts:
      - IP address allocation: concepts/allocation.md
      - Layer 2 and failover: concepts/layer2.md
      - BGP and ECMP: concepts/bgp.md
      - Stable flows: concepts/stable-flows.md
      - Health: concepts/health.md
      - Gateway API: concepts/gateway.md
      - Comparison: concepts/comparison.md
      - Glossary: concepts/glossary.md
  - Guides:
      - Installation:
          - Build and distribute the image: guides/image.md
          - Kubernetes distributions: guides/distributions.md
          - CNI plugins: guides/cni.md
          - Deploy with Argo CD or Flux: guides/gitops.md
          - Install in another namespace: guides/custom-namespace.md
          - Migrate from MetalLB: guides/migrate-from-metallb.md
          - Migrate from ingress-nginx: guides/migrate-from-ingress-nginx.md
          - Migrate from Cilium: guides/migrate-from-cilium.md
          - Migrate from kube-vip: guides/migrate-from-kube-vip.md
          - Migrate from kube-vip or PureLB: guides/migrate-from-kube-vip-or-purelb.md
          - Migrate from Envoy Gateway: guides/migrate-from-envoy-gateway.md
          - Migrate from Traefik: guides/migrate-from-traefik.md
          - Uninstall Clarion: guides/uninstall.md
      - IP addresses:
          - Create an address pool: guides/address-pools.md
          - Request a pool or an IP: guides/request-ip.md
          - Share an IP between Services: guides/share-ip.md
          - Use Cilium and kube-vip annotations: guides/foreign-annotations.md
          - Reserve a pool: guides/reserve-pool.md
          - Use IPv6 and dual stack: guides/dual-stack.md
          - Change a pool: guides/change-pool.md
          - Validate changes with the admission webhook: guides/admission-webhook.md
      - Layer 2:
          - Configure layer 2 mode: guides/layer2.md
          - Prepare the network for layer 2: guides/layer2-network.md
          - Tune failure detection: guides/layer2-failure-detection.md
          - Balance Services across nodes: guides/layer2-balancing.md
          - Rotate the gossip key: guides/rotate-gossip-key.md
      - BGP:
          - Configure BGP mode: guides/bgp.md
          - Configure your router: guides/bgp-routers.md
          - Configure BGP peers: guides/bgp-peers.md
          - Use an AS per node or rack: guides/bgp-per-node.md
          - Run alongside another BGP daemon: guides/bgp-other-daemons.md
          - Control BGP advertisements: guides/bgp-advertisements.md
          - Enable BFD: guides/bfd.md
          - Accept BGP connections from routers: guides/bgp-listen.md
          - Reject traffic to unused ports: guides/bgp-unserved-ports.md
          - Troubleshoot BGP: guides/bgp-troubleshooting.md
      - Ingress: guides/ingress.md
      - Gateway API:
          - Install the Gateway components: guides/gateway-install.md
          - Route HTTP traffic: guides/gateway-http-routing.md
          - Serve HTTPS: guides/gateway-https.md
          - Use TLS to backends: guides/gateway-backend-tls.md
          - Route to a backend by DNS name: guides/gateway-dns-backends.md
          - Share a Gateway between teams: guides/gateway-sharing.md
          - Set namespace budgets: guides/gateway-budgets.md
          - Restrict access to a Gateway: guides/gateway-restrict-clients.md
          - Run a Gateway behind another proxy: guides/gateway-trusted-proxies.md
          - External authentication: guides/external-auth.md
          - Keep the gateway controllers available: guides/gateway-availability.md
          - Troubleshoot Gateways: guides/gateway-troubleshooting.md
      - Availability:
          - Drain a node for maintenance: guides/node-maintenance.md
          - Virtual IP for the API server: guides/control-plane-vip.md
          - Remove dead endpoints: guides/dead-endpoints.md
          - Enable stable flows: guides/stable-flows.md
          - Spread a layer 2 IP across nodes: guides/spread-ip.md
          - Run a standby controller: guides/controller-availability.md
          - Back up and restore: guides/backup-and-restore.md
  - Reference:
      - Custom resources: reference/crds.md
      - Annotations: reference/annotations.md
      - ingress-nginx annotations: reference/nginx-annotations.md
      - Helm values: reference/helm-values.md
      - Configuration: reference/configuration.md
      - CLI: reference/cli.md
      - Gateway API support: reference/gateway-api.md
      - TrafficPolicy: reference/traffic-policy.md
      - Policies of other products: reference/foreign-policies.md
      - Gateway HTTP behavior: reference/gateway-http.md
      - Filters: reference/filters.md
      - Access filters: reference/filters-access.md
      - Client connections: reference/client-connections.md
      - Upstream behavior: reference/upstreams.md
      - Migration report: reference/migration-report.md
      - Metrics: reference/metrics.md
      - Reasons: reference/reasons.md
  - Operations:
      - Troubleshooting: operations/troubleshooting.md
      - Testing load balancer IPs: operations/check.md
      - Using the CLI: operations/cli.md
      - Dashboard: operations/dashboard.md
      - Monitoring: operations/monitoring.md
      - Upgrades: operations/upgrades.md
      - Large clusters: operations/large-clusters.md
      - Security: operations/security.md
      - FAQ: operations/faq.md
  - Benchmarks:
      - Results: benchmarks/index.md
      - Method: benchmarks/method.md
  - Contributing:
      - Architecture: architecture.md
      - Development: development.md
      - Style guide: style-guide.md
      - Terminology: terminology.md
      - Failover invariants: invariants.md
      - Design decisions: decisions/README.md
