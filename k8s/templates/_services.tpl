{{/* Both take `pods`, the pods' name label, and `namespace`. */}}

{{/* Also takes `hasTls`. */}}
{{- define "orleanspim.adminService" -}}
apiVersion: v1
kind: Service
metadata:
  name: orleanspim-admin
  namespace: {{ .namespace }}
spec:
  # Pods are not ready while no quorum answers, which is when `pim status` is needed most.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: {{ .pods }}
  ports:
    - name: admin
      port: 8081
      targetPort: admin
    {{- if .hasTls }}
    - name: admin-tls
      port: 8443
    {{- end }}
{{- end }}

{{/* Also takes `name`. */}}
{{- define "orleanspim.gatewayService" -}}
apiVersion: v1
kind: Service
metadata:
  name: orleanspim-{{ .name }}
  namespace: {{ .namespace }}
spec:
  selector:
    app.kubernetes.io/name: {{ .pods }}
  ports:
    - name: http
      port: 80
      targetPort: http
{{- end }}
