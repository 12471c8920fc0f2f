status:
  addresses: [{type: InternalIP, address: 192.0.2.1}, {type: Hostname, address: here}]
  conditions:
  - {type: Ready, status: "True", reason: KubeletReady, message: ok, lastHeartbeatTime: "2026-01-01T00:00:00Z", lastTransitionTime: "2026-01-01T00:00:00Z"}
  nodeInfo: {kubeletVersion: v1.36.3, osImage: Debian, kernelVersion: "6.1", containerRuntimeVersion: "containerd://2", machineID: "", systemUUID: "", bootID: "", kubeProxyVersion: "", operatingSystem: linux, architecture: amd64}
