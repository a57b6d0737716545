// The JSON that the console's routes answer with. ConsoleAnswersTest generates it from the records of ConsoleApiRoutes.
// biome-ignore-all format: the file is generated

/** By path below /api/. */
interface Answers {
  "access": CurrentUser;
  "acls": AclList;
  "add-group": Warned;
  "add-voter": Done;
  "balance": BalancePage;
  "begin-maintenance": Done;
  "block-user": Done;
  "broker": BrokerPage;
  "cancel-move": Done;
  "cancel-retirement": Done;
  "clients": ClientList;
  "cluster": ClusterPage;
  "configure-broker": Done;
  "configure-topic": Done;
  "consumers": ReaderList;
  "create-acl": Warned;
  "create-topic": Done;
  "create-user": Done;
  "delete-acl": Done;
  "delete-group": Done;
  "delete-offsets": Done;
  "delete-quota": Done;
  "delete-topic": Done;
  "delete-user": Done;
  "drain-broker": Drained;
  "end-maintenance": Done;
  "events": EventList;
  "forget-broker": Done;
  "group": GroupPage;
  "groups": GroupList;
  "grow-topic": Done;
  "health": Health;
  "history": Charts;
  "make-controller": Done;
  "moves": MoveList;
  "produce": Produced;
  "quotas": QuotaList;
  "records": ScanStep;
  "remove-voter": Done;
  "replace-broker": Done;
  "reset": FormerOffsets;
  "reset-plan": ResetPlan;
  "rights": OwnRights;
  "role": RolePage;
  "roles": RoleList;
  "set-password": Done;
  "set-quota": Warned;
  "set-roles": Warned;
  "sign-in": Done;
  "sign-in-options": SignInOptions;
  "sign-out": Done;
  "topic": TopicPage;
  "topics": TopicList;
  "transactions": TransactionList;
  "unblock-user": Done;
  "undrain-broker": Done;
  "users": UserList;
}

type Absence = {
  reason: string;
  sinceMs: number | null;
  ageMs: number | null;
};
type Acl = {
  principal: string;
  permission: string;
  operation: string;
  resource: string;
  host: string;
};
type AclList = Paged<Keyed<Acl>> & ChangePermission;
type Advice = {
  what: string;
  next: string | null;
};
type BalanceJson = {
  mode: string;
  copyBytesPerSecond: number;
  notes: string[];
  brokers: BrokerFate[];
  moveCount: number;
  moves: ExplainedMove[];
  holdups: BlockedPartitions[];
};
type BalancePage = {
  sentences: string[];
  status: BalanceJson | null;
};
type BlockedPartitions = {
  brokerId: number;
  obstacle: string;
  text: string;
  cure: string | null;
  blocking: boolean;
  partitionCount: number;
  partitions: string[];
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
  brokerEpoch: number;
  sicknesses: Sickness[];
};
type BrokerFate = {
  brokerId: number;
  outlook: string;
  downSinceMs: number | null;
  deadAtMs: number | null;
  maintenanceUntilMs: number | null;
  retiring: boolean;
  successorId: number | null;
};
type BrokerPage = Broker & {
  absence: Absence | null;
  fate: BrokerFate | null;
  nextSteps: string[];
  denial: string | null;
  own: LocalView | null;
  silence: string | null;
};
type BrokerProcess = {
  version: string;
  javaVersion: string;
  uptimeMs: number;
  coreCount: number;
  heapUsedBytes: number;
  heapMaxBytes: number;
};
type ChangePermission = {
  denial: string | null;
  isEnforced: boolean;
};
type Charts = {
  endMs: number;
  stepMs: number;
  silentBrokers: number[];
  isIncomplete: boolean;
  series: Series[];
};
type Client = Traffic & {
  connectionCount: number;
};
type ClientList = Paged<Client> & {
  busiest: Client[];
  clientCount: number;
  connectionCount: number;
  requestsRate: number;
  receivedBytesRate: number;
  sentBytesRate: number;
  silentBrokers: number[];
  denial: string | null;
};
type ClusterEvent = {
  timeMs: number;
  kind: string;
  text: string;
};
type ClusterPage = {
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
type ConsoleRecordView = {
  partition: number;
  offset: number;
  timestampMs: number;
  key: Shown | null;
  value: Shown | null;
  headers: ShownHeader[];
  headerCount: number;
  death: DeadLetterDetails | null;
};
type ConsoleSignOn = {
  issuer: string;
  clientId: string;
  scope: string;
  authorizationUrl: string;
  tokenUrl: string;
  usesIdToken: boolean;
};
type CurrentUser = {
  mayChange: boolean;
  maySeeCluster: boolean;
  user: string;
  groups: string[];
  roles: string[];
  contact: string;
};
type DeadLetterDetails = {
  reason: string;
  queue: string | null;
  denial: string | null;
  attempts: string | null;
  topic: string | null;
  partition: string | null;
  offset: string | null;
};
type DecodedText = {
  format: string;
  typeName: string;
  json: string;
  isCut: boolean;
};
type Directory = {
  path: string;
  state: string;
  replicaCount: number;
  sizeBytes: number;
  usableBytes: number;
  totalBytes: number;
};
type Done = object;
type Drained = {
  leadershipsLeft: number;
  isComplete: boolean;
};
type EventList = Paged<ClusterEvent>;
type ExplainedMove = {
  topic: string;
  partition: number;
  formerReplicas: number[];
  targetReplicas: number[];
  reason: string;
  why: string;
  advice: boolean;
  bytesLeft: number;
  timeLeftMs: number;
  waitsFor: number | null;
};
type FormerOffsets = {
  former: string;
};
type GroupDenials = {
  reset: string | null;
  delete: string | null;
};
type GroupList = Paged<ListedGroup>;
type GroupMember = {
  memberId: string;
  host: string;
  clientId: string;
  partitionCount: number;
};
type GroupPage = Paged<GroupProgress> & {
  denials: GroupDenials;
  findings: Advice[];
  state: string;
  members: GroupMember[];
};
type GroupProgress = TopicPartition & {
  committed: number | null;
  logEnd: number | null;
  lag: number | null;
  totalLag: number | null;
  lagSeconds: number | null;
  memberId: string | null;
  hasFinding: boolean;
};
type Health = {
  troubles: string[];
};
type JoiningState = {
  brokerId: number;
  inSync: boolean;
  percent: number | null;
  bytesLeft: number | null;
};
type Keyed<R> = R & {
  id: string;
};
type ListedGroup = {
  group: string;
  state: string;
  memberCount: number;
  coordinator: number;
  lag: number | null;
  lagSeconds: number | null;
};
type ListedTopic = {
  name: string;
  partitionCount: number;
  replicationFactor: number;
  state: string;
  load: Load;
};
type Load = {
  sizeBytes: number;
  recordCount: number | null;
  producedRecordsRate: number;
  producedBytesRate: number;
  fetchedBytesRate: number;
};
type LocalView = {
  directories: Directory[];
  settings: Setting[];
  choices: SettingChoices;
  process: BrokerProcess | null;
};
type MoveList = Paged<MoveState> & {
  denial: string | null;
};
type MoveState = TopicPartition & Reassignment & {
  state: string;
  replicas: number[];
  isr: number[];
  joining: JoiningState[];
};
type OpenTransaction = {
  transactionalId: string | null;
  producerId: string;
  firstOffset: number;
  ageMs: number;
};
type OwnRights = Paged<Right> & {
  isSuperUser: boolean;
  roles: string[];
  groups: string[];
};
type Paged<R> = {
  total: number;
  page: number;
  pages: number;
  rows: R[];
};
type Partition = Partial<Uploads> & {
  partition: number;
  leader: number;
  leaderEpoch: number;
  partitionEpoch: number;
  replicas: number[];
  isr: number[];
  eligible: number[];
  doubtful: number[];
  logStart: number | null;
  highWatermark: number | null;
  lastStableOffset: number | null;
  logEnd: number | null;
  sizeBytes: number | null;
  lastUncleanEpoch: number | null;
  reassignment: Reassignment | null;
  state: string;
};
type PartitionRow = Partition & {
  transaction: OpenTransaction | null;
  findings: Advice[];
};
type PlannedOffset = {
  partition: string;
  before: number | null;
  after: number;
};
type Produced = {
  partition: number;
  offset: number;
};
type QuotaLimit = {
  user: string;
  clientId: string;
  quota: string;
  value: number;
};
type QuotaList = Paged<Keyed<QuotaLimit>> & ChangePermission;
type ReaderList = Paged<ReadingGroup>;
type ReadingGroup = {
  group: string;
  memberCount: number;
  lag: number;
  lagSeconds: number;
};
type Reassignment = {
  formerReplicas: number[];
  targetReplicas: number[];
  throttleBytesPerSecond: number;
};
type ResetPlan = {
  moves: PlannedOffset[];
  offsets: string;
};
type Restorable = {
  name: string;
  id: string;
  partitionCount: number;
  deletedMs: number | null;
  purgeDenial: string | null;
};
type Right = {
  permission: string;
  resource: string;
  operations: string[];
  host: string;
  principal: string;
};
type RoleList = Paged<RoleRow>;
type RolePage = Paged<Right> & {
  isBuiltIn: boolean;
  members: string[];
};
type RoleRow = {
  role: string;
  isBuiltIn: boolean;
  memberCount: number;
  ruleCount: number;
};
type ScanStep = {
  records: ConsoleRecordView[];
  toward: string;
  origin: string;
  cursor: string;
  span: number;
  recordsRead: number;
  bytesRead: number;
  recordsLeft: number;
  recordsBehind: number;
  unsearchedCount: number;
  obstacle: string;
  silentPartitions: number[];
};
type Schema = Partial<DecodedText> & {
  id: string;
  problem?: string;
};
type Series = {
  measure: string;
  brokerId: number;
  topic: string;
  group: string;
  values: (number | null)[];
};
type Setting = {
  name: string;
  value: string;
  source: string;
};
type SettingChoices = {
  forAll: string[];
  forOne: string[];
  denial: string | null;
};
type Shown = {
  text: string;
  isBinary: boolean;
  isCut: boolean;
  sizeBytes: number;
  schema?: Schema;
};
type ShownHeader = {
  key: Shown;
  value: Shown | null;
};
type Sickness = {
  kind: string;
  stage: string;
  directoryId: string | null;
  description: string;
  sinceMs: number;
  next: string | null;
};
type SignInOptions = {
  singleSignOn: ConsoleSignOn | null;
};
type TopicDenials = {
  produce: string | null;
  configure: string | null;
  grow: string | null;
  delete: string | null;
};
type TopicList = Paged<ListedTopic> & {
  silentBrokers: number[];
  denial: string | null;
  deleted: Restorable[];
  restoreDenial: string | null;
};
type TopicPage = Paged<PartitionRow> & {
  settings: Setting[];
  recordCount: number | null;
  state: string;
  denials: TopicDenials;
};
type TopicPartition = {
  topic: string;
  partition: number;
};
type Traffic = Who & {
  software: string;
  softwareVersion: string;
  requestsRate: number;
  receivedBytesRate: number;
  sentBytesRate: number;
  throttledMsRate: number;
};
type Transaction = {
  transactionalId: string;
  state: string;
  producerId: string;
  producerEpoch: number;
  coordinator: number;
  timeoutMs: number;
  startedMs: number | null;
  ageMs: number | null;
  updatedMs: number;
  partitions: TopicPartition[];
  groups: string[];
};
type TransactionList = Paged<TransactionRow>;
type TransactionRow = Transaction & {
  partitionCount: number;
};
type Uploads = {
  localStart: number;
  remoteEnd: number;
  remoteBytes: number;
  offsetGaps: number[];
};
type User = {
  user: string;
  mechanisms: string[];
  roles: string[];
  ruleCount: number;
  blocked: boolean;
};
type UserList = Paged<UserRow> & ChangePermission;
type UserRow = User & {
  roleRuleCount: number;
};
type Warned = {
  warnings: string[];
};
type Who = {
  user: string;
  clientId: string;
  protocol: string;
  host: string;
};
