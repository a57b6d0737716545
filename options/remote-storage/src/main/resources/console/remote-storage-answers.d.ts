// The JSON that the console's routes answer with. ConsoleAnswersTest generates it from the records of ConsoleApiRoutes.
// biome-ignore-all format: the file is generated

/** By path below /api/. */
interface Answers {
  "check-storage": CheckedStores;
  "purge-topic": Done;
  "restore-topic": Restored;
  "storage": StoragePage;
}

type Backups = {
  metadataSavedMs: number | null;
  offsetsSavedMs: number | null;
  behindMs: number;
  obstacle: string | null;
};
type BrokerStore = {
  brokerId: number;
  url: string | null;
  behindMs: number;
  failingSinceMs: number | null;
  lastFailure: StoreFailure | null;
};
type CheckedStore = {
  brokerId: number;
  url: string | null;
  writeMs: number | null;
  readMs: number | null;
  listMs: number | null;
  deleteMs: number | null;
  failure: string | null;
};
type CheckedStores = {
  passed: boolean;
  brokers: CheckedStore[];
  downBrokers: number[];
};
type DeletedTopic = {
  topic: string;
  id: string;
  partitionCount: number;
  remoteBytes: number;
  deletedMs: number;
  restorableUntilMs: number | null;
  brokersWithLogs: number[];
};
type Restored = {
  warnings: string[];
};
type StoragePage = Stores & Paged<StoredTopic> & {
  deletedTopics: DeletedTopic[];
  denial: string | null;
};
type StoreFailure = {
  timeMs: number;
  message: string;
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
  lastFailure: StoreFailure | null;
};
type Stores = {
  troubles: string[];
  brokers: BrokerStore[];
  silentBrokers: number[];
  backups: Backups;
};
