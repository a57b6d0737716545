// The JSON that the classes of io.lograft.broker.console answer with, as far as the pages read it.

type Paged<Row> = { rows: Row[]; total: number; page: number; pages: number };
type Load = {
  sizeBytes: number;
  recordCount: number | null;
  producedRecordsRate: number;
  producedBytesRate: number;
  fetchedBytesRate: number;
};
type MirrorLag = { state: string; lagRecords: number | null; lagMs: number | null };
type MirrorSummary = MirrorLag & {
  name: string;
  source: string;
  topicCount: number;
  failedPartitionCount: number;
  groupCount: number;
  offsetsAgeMs: number | null;
  notes: string[];
};
type MirrorCopy = MirrorLag & {
  topic: string;
  partition: number;
  endOffset: number | null;
  sourceEndOffset: number | null;
  note: string;
};
type StoreFailure = { timeMs: number; message: string } | null;
type BrokerStore = {
  brokerId: number;
  url: string | null;
  behindMs: number;
  failingSinceMs: number | null;
  lastFailure: StoreFailure;
};
type StoredTopic = {
  topic: string;
  uploading: boolean;
  backup: boolean;
  partitionCount: number;
  remoteBytes: number;
  localBytes: number;
  waitingRecords: number;
  behindMs: number;
  lastUploadMs: number | null;
  lastFailure: StoreFailure;
};
type DeletedTopic = {
  topic: string;
  partitionCount: number;
  remoteBytes: number;
  deletedMs: number;
  restorableUntilMs: number | null;
};
type CheckedStore = Record<"writeMs" | "readMs" | "listMs" | "deleteMs", number | null> & {
  brokerId: number;
  failure: string | null;
};
type Setting = { name: string; value: string; source: string };
type Joining = { brokerId: number; percent: number | null; bytesLeft: number | null };
type OffsetMove = { partition: string; before: number | null; after: number };
type Finding = { what: string; next: string | null };
/** Why the user cannot make a change; null if they can. */
type Denial = string | null;
/** What the schema registry makes of a key or value: either `json` or a `problem`. */
type Schema = { id: string; format?: string; typeName?: string; json?: string; isCut?: boolean; problem?: string };
type Shown = { text: string; isBinary: boolean; isCut: boolean; sizeBytes: number; schema?: Schema };
type Series = { measure: string; brokerId: number; topic: string; group: string; values: (number | null)[] };
type User = { user: string; mechanisms: string[]; roles: string[]; ruleCount: number; blocked: boolean };
type Acl = { id: string; principal: string; permission: string; operation: string; resource: string; host: string };
type Quota = { id: string; user: string; clientId: string; quota: string; value: number };
type Rates = { requestsRate: number; receivedBytesRate: number; sentBytesRate: number };
type Client = Rates & {
  user: string;
  clientId: string;
  protocol: string;
  host: string;
  software: string;
  softwareVersion: string;
  throttledMsRate: number;
  connectionCount: number;
};
type AccessList<Row> = Paged<Row> & { denial: Denial; isEnforced: boolean };
/** What the headers of a dead letter say. Only a queue's letters have more than a reason. */
type Death = { reason: string; denial: Denial } & Record<
  "queue" | "attempts" | "topic" | "partition" | "offset",
  string | null
>;
type MirrorEnding = { partitions: MirrorCopy[]; notes: string[]; groupsAtRisk: { group: string; command: string }[] };
type BrokerProcess = Record<"version" | "javaVersion", string> &
  Record<"uptimeMs" | "coreCount" | "heapUsedBytes" | "heapMaxBytes", number>;
type ShownRecord = {
  death: Death | null;
  partition: number;
  offset: number;
  timestampMs: number;
  key: Shown | null;
  value: Shown | null;
  headers: { key: Shown; value: Shown | null }[];
  headerCount: number;
};
type Broker = {
  brokerId: number;
  host: string;
  port: number;
  rack: string | null;
  state: string;
  offlineDirectories: number;
  fullDirectories: number;
  voter: boolean;
  controller: boolean;
  replicaCount: number;
  leaderCount: number;
};
type Directory = {
  path: string;
  state: string;
  replicaCount: number;
  sizeBytes: number;
  usableBytes: number;
  totalBytes: number;
};
type Topic = { name: string; state: string; partitionCount: number; replicationFactor: number; load: Load };
type Partition = {
  partition: number;
  state: string;
  leader: number;
  replicas: number[];
  isr: number[];
  logStart: number | null;
  highWatermark: number | null;
  lastStableOffset: number | null;
  logEnd: number | null;
  sizeBytes: number | null;
  /** These three are absent unless the partition has uploaded records. */
  localStart?: number;
  remoteEnd?: number;
  remoteBytes?: number;
  findings: Finding[];
  transaction: { transactionalId: string | null; producerId: string; firstOffset: number; ageMs: number } | null;
};
type Transaction = {
  transactionalId: string;
  state: string;
  coordinator: number;
  timeoutMs: number;
  ageMs: number | null;
  partitions: { topic: string; partition: number }[];
  partitionCount: number;
  groups: string[];
};
type Move = {
  topic: string;
  partition: number;
  formerReplicas: number[];
  targetReplicas: number[];
  throttleBytesPerSecond: number;
  joining: Joining[];
};
type Progress = {
  topic: string;
  partition: number;
  committed: number | null;
  logEnd: number | null;
  lag: number | null;
  lagSeconds: number | null;
  memberId: string | null;
  hasFinding: boolean;
};
type QueueCounts = Record<
  "lag" | "ready" | "leased" | "waiting" | "delayed" | "behind" | "dying" | "dead" | "expired" | "oldestAgeMs",
  number | null
>;
type QueuePartition = QueueCounts & { topic: string; partition: number; startOffset: number | null };
type Holdup = {
  topic: string;
  partition: number;
  offset: number;
  shownKey: string | null;
  keyBase64: string | null;
  state: string;
  waitsFor: string;
  failedAttempts: number;
  behind: number;
  reason: string | null;
};

/** By path below /api/. The file of another page may declare more of this interface. */
interface Answers {
  access: { mayChange: boolean; user: string };
  "sign-in": object;
  "sign-out": object;
  cluster: {
    clusterId: string;
    answeredBy: number;
    metadataVersion: number;
    topicCount: number;
    partitionCount: number;
    troubles: string[];
    load: Load;
    silentBrokers: number[];
    brokers: Broker[];
  };
  broker: Broker & {
    absence: { reason: string; sinceMs: number | null; ageMs: number | null } | null;
    nextSteps: string[];
    own: { directories: Directory[]; settings: Setting[]; process: BrokerProcess | null } | null;
    silence: string | null;
    denial: Denial;
  };
  "drain-broker": { isComplete: boolean; leadershipsLeft: number };
  "forget-broker": object;
  "add-voter": object;
  "remove-voter": object;
  "make-controller": object;
  "cancel-move": object;
  events: Paged<{ timeMs: number; kind: string; text: string }>;
  topics: Paged<Topic> & {
    silentBrokers: number[];
    denial: Denial;
    deleted: { name: string; id: string; partitionCount: number; deletedMs: number | null }[];
    restoreDenial: Denial;
  };
  "topic-queues": { rows: (QueueCounts & { queue: string; workerCount: number })[]; unknownCount: number };
  topic: Paged<Partition> & {
    recordCount: number | null;
    settings: Setting[];
    state: string;
    denials: Record<"produce" | "configure" | "grow" | "delete", Denial>;
  };
  consumers: Paged<{ group: string; memberCount: number; lag: number; lagSeconds: number }>;
  health: { troubles: string[] };
  history: { endMs: number; stepMs: number; silentBrokers: number[]; isIncomplete: boolean; series: Series[] };
  moves: Paged<Move> & { denial: Denial };
  records: {
    records: ShownRecord[];
    toward: "older" | "newer";
    /** The places where the step began, and where it ended. */
    origin: string;
    cursor: string;
    span: number;
    bytesRead: number;
    recordsBehind: number;
    unsearchedCount: number;
    obstacle: string;
    recordsRead: number;
    recordsLeft: number;
    silentPartitions: number[];
  };
  groups: Paged<{
    group: string;
    state: string;
    memberCount: number;
    coordinator: number;
    lag: number | null;
    lagSeconds: number | null;
  }>;
  group: Paged<Progress> & {
    state: string;
    findings: Finding[];
    denials: Record<"reset" | "delete", Denial>;
    members: { memberId: string; clientId: string; host: string; partitionCount: number }[];
  };
  queues: Paged<QueueCounts & { queue: string; topics: string[]; workerCount: number; failure: string | null }> & {
    denial: Denial;
  };
  queue: Paged<QueuePartition> &
    QueueCounts & {
      rules: string;
      mayReadLetters: boolean;
      deadLetterTopic: string | null;
      settings: Record<string, string>;
      workers: { memberId: string; clientId: string; host: string; topics: string[] }[];
      findings: Finding[];
      holdups: Holdup[];
      denials: Record<"read" | "configure" | "delete", Denial>;
    };
  "queue-reset-plan": { moves: { partition: string; after: number }[]; offsets: string };
  "create-queue": object;
  "configure-queue": object;
  "retry-queue": { retried: number };
  "redrive-queue": { outcome: string };
  "redrive-letters": { outcome: string };
  "reset-queue": object;
  "delete-queue": object;
  transactions: Paged<Transaction>;
  mirrors: Paged<MirrorSummary>;
  mirror: MirrorSummary & Paged<MirrorCopy> & { denial: Denial };
  "pause-mirror": object;
  "resume-mirror": object;
  "promote-mirror": MirrorEnding;
  "fail-over-mirror": MirrorEnding;
  "delete-mirror": object;
  storage: Paged<StoredTopic> & {
    troubles: string[];
    brokers: BrokerStore[];
    silentBrokers: number[];
    deletedTopics: DeletedTopic[];
    denial: Denial;
  };
  "check-storage": { passed: boolean; brokers: CheckedStore[]; downBrokers: number[] };
  "reset-plan": { moves: OffsetMove[]; offsets: string };
  reset: { former: string };
  produce: { partition: number; offset: number };
  clients: Paged<Client> &
    Rates & {
      busiest: Client[];
      clientCount: number;
      connectionCount: number;
      silentBrokers: number[];
      denial: Denial;
    };
  users: AccessList<User>;
  acls: AccessList<Acl>;
  quotas: AccessList<Quota>;
  "create-topic": object;
  "configure-topic": object;
  "grow-topic": object;
  "restore-topic": { warnings: string[] };
  "delete-topic": object;
  "delete-offsets": object;
  "delete-group": object;
  "create-user": object;
  "set-password": object;
  "set-roles": object;
  "block-user": object;
  "unblock-user": object;
  "delete-user": object;
  "create-acl": object;
  "delete-acl": object;
  "set-quota": object;
  "delete-quota": object;
}
