# The topics and rights of two teams, whose members are in Keycloak's groups. Apply it with: lograft apply teams.yaml
topics:
  - name: billing-invoices
    partitions: 3
  - name: shipping-parcels
    partitions: 3

roles:
  - name: billing
    members: [Group:/billing]
  - name: shipping
    members: [Group:/shipping]

acls:
  - principal: Role:billing
    allow: all
    resources: [topic:billing-*, group:billing-*, topic:dlq.billing-*]
  - principal: Role:shipping
    allow: all
    resources: [topic:shipping-*, group:shipping-*, topic:dlq.shipping-*]
