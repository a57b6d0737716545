topics:
  - name: team.orders
    partitions: 1
    replicas: 1
    config: {retention.ms: 1d}
queues:
  - name: team.mailer
    topics: [team.orders]
