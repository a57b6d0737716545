// The JSON that the console's routes answer with. ConsoleAnswersTest generates it from the records of ConsoleApiRoutes.
// biome-ignore-all format: the file is generated

/** By path below /api/. */
interface Answers {
  "configure-queue": Done;
  "create-queue": Done;
  "delete-queue": Done;
  "queue": QueuePage;
  "queue-reset-plan": QueueResetPlan;
  "queues": QueueList;
  "redrive-letters": Redriven;
  "redrive-queue": Redriven;
  "reset-queue": Done;
  "retry-queue": Retried;
  "topic-queues": QueuesOfTopic;
}

type BlockedRecordRow = HeldRecord & {
  shownKey: string | null;
  waitsFor: string;
};
type HeldRecord = TopicPartition & {
  offset: number;
  key: string | null;
  keyBase64: string | null;
  state: string;
  failedAttempts: number;
  behind: number;
  memberId: string | null;
  sinceMs: number | null;
  untilMs: number | null;
  reason: string | null;
};
type ListedQueue = QueueCounts & {
  queue: string;
  workerCount: number;
  topics: string[];
  ordered: boolean | null;
  failure: string | null;
};
type PlannedStart = {
  partition: string;
  after: number;
};
type QueueCounts = {
  lag: number | null;
  ready: number | null;
  leased: number | null;
  waiting: number | null;
  delayed: number | null;
  behind: number | null;
  dying: number | null;
  dead: number | null;
  expired: number | null;
  unreadableDelays: number | null;
  oldestAgeMs: number | null;
};
type QueueDenials = {
  read: string | null;
  configure: string | null;
  delete: string | null;
};
type QueueInTopic = QueueCounts & {
  queue: string;
  workerCount: number;
};
type QueueList = Paged<ListedQueue> & {
  denial: string | null;
};
type QueuePage = QueueSummary & Paged<QueuePartition> & {
  rules: string;
  findings: Advice[];
  holdups: BlockedRecordRow[];
  mayReadLetters: boolean;
  denials: QueueDenials;
};
type QueuePartition = TopicPartition & QueueCounts & {
  startOffset: number | null;
  endOffset: number | null;
  obstacle: string | null;
};
type QueueResetPlan = {
  moves: PlannedStart[];
  offsets: string;
};
type QueueSummary = QueueCounts & {
  queue: string;
  state: string;
  coordinator: number;
  topics: string[];
  ordered: boolean;
  deadLetterTopic: string | null;
  settings: Record<string, string>;
  workers: QueueWorker[];
};
type QueueWorker = {
  memberId: string;
  clientId: string;
  host: string;
  topics: string[];
  joinedMs: number;
};
type QueuesOfTopic = {
  rows: QueueInTopic[];
  unknownCount: number;
};
type Redriven = {
  outcome: string;
};
type Retried = {
  retried: number;
};
