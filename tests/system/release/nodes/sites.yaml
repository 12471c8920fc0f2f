# A web server behind a Service and an Ingress. The backend of stalled.example.com never reads a request, and
# that of download.example.com sends an endless response to each client.
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  containers:
    - {name: web, image: "whoami:1"}
    - name: stalled
      image: whoami:1
      command: [/usr/bin/perl, -MIO::Socket, -e, "$s = IO::Socket::INET->new(LocalPort => 81, Listen => 4096); sleep"]
    - name: download
      image: whoami:1
      command:
        - /usr/bin/perl
        - -MIO::Socket
        - -MIO::Select
        - -e
        - |
          $SIG{PIPE} = 'IGNORE';
          $listener = IO::Socket::INET->new(LocalPort => 82, Listen => 4096, Blocking => 0);
          $listener->sockopt(SO_SNDBUF, 65536);
          ($new, $open, $data) = (IO::Select->new($listener), IO::Select->new, 'x' x 65536);
          while (($readable, $writable) = IO::Select->select($new, $open, undef)) {
            if (@$readable and $client = $listener->accept) {
              sysread $client, $request, 4096;
              syswrite $client, "HTTP/1.1 200 OK\r\n\r\n";
              $client->blocking(0);
              $open->add($client);
            }
            syswrite $_, $data or $!{EAGAIN} or $open->remove($_) for @$writable;
          }
---
apiVersion: v1
kind: Service
metadata: {name: web, annotations: {metallb.io/loadBalancerIPs: "10.89.0.200,fd89::200"}}
spec:
  type: LoadBalancer
  ipFamilyPolicy: RequireDualStack
  selector: {app: web}
  ports: [{name: web, port: 80}, {name: stalled, port: 81}, {name: download, port: 82}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  ingressClassName: clarion
  tls: [{hosts: [www.example.com], secretName: site}]
  rules:
    - host: www.example.com
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
    - host: stalled.example.com
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 81}}}}]}
    - host: download.example.com
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 82}}}}]}
