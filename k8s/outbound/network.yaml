# Generated from the Helm chart by k8s/scripts/generate.sh.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleanspim-outbound
  labels:
    app.kubernetes.io/part-of: orleanspim
spec:
  podSelector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [silo, silo-canary, collector, gateway, gateway-canary]}
  policyTypes:
    - Egress
  egress:
    # The mail server, with STARTTLS or TLS. Add your relay's port if it is another.
    - ports:
        - port: 587
          protocol: TCP
        - port: 465
          protocol: TCP
        # The IMAP server of the reply mailbox, with TLS.
        - port: 993
          protocol: TCP
    # Push services and external calendars. Subscribers choose these URLs, so only public addresses are allowed.
    # Add a rule for each host in Pim:Outbound:AllowedHosts, and port 80 if you set Pim:Outbound:AllowsHttp.
    - to:
        - ipBlock:
            cidr: 0.0.0.0/0
            except: [10.0.0.0/8, 100.64.0.0/10, 169.254.0.0/16, 172.16.0.0/12, 192.168.0.0/16]
        - ipBlock:
            cidr: 2000::/3
      ports:
        - port: 443
          protocol: TCP
