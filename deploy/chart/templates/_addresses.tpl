{{/*
Fails if a component would reject an IP or an entry of "addresses", because "helm --wait" would otherwise end in a timeout
that does not name the entry. A CIDR with host bits also fails, because it hands out the addresses of other hosts.
Takes the root context.
*/}}
{{- define "clarion.checkAddresses" -}}
{{- $ranges := list }}
{{- range $entry := .Values.addresses }}
{{- $ends := include "clarion.parseEntry" $entry | splitList "-" }}
{{- $range := dict "entry" $entry "first" (first $ends) "last" (last $ends) }}
{{- range $ranges }}
{{- if and (eq (len .first) (len $range.first)) (le .first $range.last) (le $range.first .last) }}
{{- fail (printf "%q in addresses overlaps %q. List each address once." $entry .entry) }}
{{- end }}
{{- end }}
{{- $ranges = append $ranges $range }}
{{- end }}
{{- $ingressIPs := .Values.ingress.service.loadBalancerIPs }}
{{- range $name, $ips := dict "ingress.service.loadBalancerIPs" $ingressIPs "vip.addresses" (.Values.vip | default dict).addresses }}
{{- range $ips }}
{{- if not (include "clarion.parseIP" .) }}
{{- fail (printf "%q in %s is not an IP. Use a form such as 192.0.2.10 or 2001:db8::10, without leading zeros." . $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Returns the Ingress IPs that are outside "addresses", unless that list is empty. Takes the root context. */}}
{{- define "clarion.ingressIPsOutsideAddresses" -}}
{{- $outside := list }}
{{- range $ip := .Values.ingress.service.loadBalancerIPs }}
{{- $bits := include "clarion.parseIP" $ip }}
{{- $isCovered := empty $.Values.addresses }}
{{- range $.Values.addresses }}
{{- $ends := include "clarion.parseEntry" . | splitList "-" }}
{{- if and (eq (len $bits) (len (first $ends))) (le (first $ends) $bits) (le $bits (last $ends)) }}
{{- $isCovered = true }}
{{- end }}
{{- end }}
{{- if not $isCovered }}{{ $outside = append $outside $ip }}{{ end }}
{{- end }}
{{- join " and " $outside }}
{{- end }}

{{/* Returns the bits of the first and last IP of an entry of "addresses", separated by a hyphen, or fails. */}}
{{- define "clarion.parseEntry" -}}
{{- include (contains "/" . | ternary "clarion.parseCIDR" "clarion.parseRange") (trim .) }}
{{- end }}

{{/* Returns the bits of a range's first and last IP, separated by a hyphen, or fails. */}}
{{- define "clarion.parseRange" -}}
{{- $ends := splitList "-" . }}
{{- $firstIP := first $ends | trim }}
{{- $lastIP := last $ends | trim }}
{{- $first := include "clarion.parseIP" $firstIP }}
{{- $last := include "clarion.parseIP" $lastIP }}
{{- if and $first (eq (len $ends) 1) }}
{{- fail (printf "%q in addresses is neither a CIDR nor a range. For a single IP, write %s/%d." . (include "clarion.formatIP" $first) (len $first)) }}
{{- end }}
{{- $completedIP := print (regexReplaceAll "[^.:]*$" $firstIP "") $lastIP }}
{{- if and $first (eq (len $ends) 2) (not $last) (le $first (include "clarion.parseIP" $completedIP)) }}
{{- fail (printf "The range %q in addresses does not end with a complete IP. Write %s-%s." . $firstIP $completedIP) }}
{{- end }}
{{- if not (and $first $last (eq (len $ends) 2)) }}
{{- include "clarion.rejectAddresses" . }}
{{- end }}
{{- if ne (len $first) (len $last) }}
{{- fail (printf "The range %q in addresses mixes IPv4 and IPv6. Use a separate range for each family." .) }}
{{- end }}
{{- if gt $first $last }}
{{- fail (printf "The range %q in addresses is reversed. Write %s-%s." . $lastIP $firstIP) }}
{{- end }}
{{- $first }}-{{ $last }}
{{- end }}

{{/* Returns the bits of a CIDR's first and last IP, separated by a hyphen, or fails. */}}
{{- define "clarion.parseCIDR" -}}
{{- $ip := splitList "/" . | first }}
{{- $bits := include "clarion.parseIP" $ip }}
{{- /* The prefix length of an IPv4-mapped address counts the bits of the IPv6 form. */}}
{{- $hostCount := sub (contains ":" $ip | ternary 128 32) (splitList "/" . | last | atoi) | int }}
{{- if or (not $bits) (not (regexMatch "^[^/]+/[0-9]{1,4}$" .)) (lt $hostCount 0) (gt $hostCount (len $bits)) }}
{{- include "clarion.rejectAddresses" . }}
{{- end }}
{{- $prefix := trunc (sub (len $bits) $hostCount | int) $bits }}
{{- $first := print $prefix (repeat $hostCount "0") }}
{{- $last := print $prefix (repeat $hostCount "1") }}
{{- if ne $bits $first }}
{{- $network := printf "%s/%d" (include "clarion.formatIP" $first) (len $prefix) }}
{{- $single := printf "%s/%d" (include "clarion.formatIP" $bits) (len $bits) }}
{{- fail (printf "%q in addresses would hand out all of %s. Write %s for one IP, %s-LAST for a range, or %s for the whole network." . $network $single $ip $network) }}
{{- end }}
{{- $first }}-{{ $last }}
{{- end }}

{{- define "clarion.rejectAddresses" -}}
{{- fail (printf "%q in addresses is neither a CIDR nor a range. Use complete IPs without leading zeros, as in 192.0.2.10-192.0.2.20, 192.0.2.10/32 or 2001:db8::/64." .) }}
{{- end }}

{{/* Returns an IP as 32 or 128 binary digits, or nothing if it is invalid. An IPv4-mapped address counts as IPv4. */}}
{{- define "clarion.parseIP" -}}
{{- $octet := "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])" }}
{{- $ipv4 := printf `(%s\.){3}%s` $octet $octet }}
{{- $group := "[0-9A-Fa-f]{1,4}" }}
{{- if regexMatch (printf "^%s$" $ipv4) . }}
{{- range splitList "." . }}{{ atoi . | printf "%08b" }}{{ end }}
{{- else if regexMatch (printf "^((%[1]s:)*|(%[1]s(:%[1]s)*)?::(%[1]s:)*)(%[1]s|%[2]s)$|^(%[1]s(:%[1]s)*)?::$" $group $ipv4) . }}
{{- $bits := replace "::" ":*:" . | splitList ":" | compact | include "clarion.parseGroups" }}
{{- $zeroCount := sub 129 (len $bits) | int }}
{{- if ge $zeroCount 16 }}{{ $bits = replace "*" (repeat $zeroCount "0") $bits }}{{ end }}
{{- if regexMatch "^[01]{128}$" $bits }}{{ regexReplaceAll "^0{80}1{16}" $bits "" }}{{ end }}
{{- end }}
{{- end }}

{{/* Returns the groups of an IPv6 address as binary digits. The placeholder "*" for omitted groups is kept. */}}
{{- define "clarion.parseGroups" -}}
{{- range . }}
{{- if eq . "*" }}*
{{- else if contains "." . }}{{ include "clarion.parseIP" . }}
{{- else }}{{ print "0x" . | int | printf "%016b" }}
{{- end }}
{{- end }}
{{- end }}

{{/* Returns the usual notation of an IP in binary digits. */}}
{{- define "clarion.formatIP" -}}
{{- $parts := list }}
{{- if eq (len .) 32 }}
{{- range regexFindAll ".{8}" . -1 }}{{ $parts = print "0b" . | int | append $parts }}{{ end }}
{{- join "." $parts }}
{{- else }}
{{- range regexFindAll ".{16}" . -1 }}{{ $parts = print "0b" . | int | printf "%x" | append $parts }}{{ end }}
{{- $text := join ":" $parts }}
{{- $zeros := regexFind "(^|:)0(:0)+(:|$)" $text }}
{{- if $zeros }}{{ regexSplit "(^|:)0(:0)+(:|$)" $text 2 | join "::" }}{{ else }}{{ $text }}{{ end }}
{{- end }}
{{- end }}
