# etcd 3.4 has neither /livez nor /readyz.
- {op: remove, path: /spec/containers/0/livenessProbe}
- {op: remove, path: /spec/containers/0/readinessProbe}
- {op: remove, path: /spec/containers/0/startupProbe}
