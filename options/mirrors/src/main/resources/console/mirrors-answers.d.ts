// The JSON that the console's routes answer with. ConsoleAnswersTest generates it from the records of ConsoleApiRoutes.
// biome-ignore-all format: the file is generated

/** By path below /api/. */
interface Answers {
  "check-mirror": MirrorChecked;
  "delete-mirror": Done;
  "fail-over-mirror": MirrorEnding;
  "mirror": MirrorPage;
  "mirrors": MirrorList;
  "pause-mirror": Done;
  "promote-mirror": MirrorEnding;
  "resume-mirror": Done;
  "throttle-mirror": Done;
}

type MirrorChecked = {
  safe: boolean;
  findings: MirrorDifference[];
};
type MirrorCopy = TopicPartition & {
  state: string;
  endOffset: number | null;
  sourceEndOffset: number | null;
  lagRecords: number | null;
  lagMs: number | null;
  note: string;
};
type MirrorDifference = {
  kind: string;
  serious: boolean;
  subjects: string[];
  problem: string;
  cure: string;
};
type MirrorEnding = {
  partitions: MirrorCopy[];
  notes: string[];
  groupsAtRisk: Rewind[];
  skippedRecords: SkippedByGroup[];
  findings: MirrorDifference[];
};
type MirrorList = Paged<MirrorSummary>;
type MirrorPage = MirrorSummary & Paged<MirrorCopy> & {
  denial: string | null;
};
type MirrorSummary = {
  name: string;
  state: string;
  source: string;
  configFile: string;
  schemaRegistry: string;
  topicPatterns: string[];
  excludedTopicPatterns: string[];
  groupPatterns: string[];
  throttleBytesPerSecond: number;
  keep: boolean;
  access: string;
  topicCount: number;
  partitionCount: number;
  failedPartitionCount: number;
  lagRecords: number | null;
  lagMs: number | null;
  groupCount: number;
  offsetsAgeMs: number | null;
  notes: string[];
};
type Rewind = {
  name: string;
  topics: string[];
  rewindCommand: string;
};
type SkippedByGroup = {
  name: string;
  recordCount: number;
  topics: string[];
};
