{{- /* MetalLB's chart rejects this value too. It is not printed, because it can contain BGP passwords. */}}
{{- if .Values.configInline }}
{{- fail `The value configInline is not supported. Remove it and apply the output of "clarion migrate values.yaml".` }}
{{- end }}
{{- /* "helm template" does not print the installation notes, so the warnings are repeated as comments. */}}
{{- include "clarion.warnings" . | replace "\n" "\n# " }}
