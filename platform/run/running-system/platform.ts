import type { TokenSubject } from '@tradewind/chassis/jose/issuer.ts';
import type { PlatformStatus, ReplicaView } from '@tradewind/console/status.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';

/** A running platform, whatever its topology. */
export interface Platform {
  /** The gateway's origin, without a trailing slash. */
  origin: string;
  folder: string;
  /** The secret that the console asks for, if it asks for one. */
  consoleSecret?: string | undefined;
  token(subject: TokenSubject): Promise<string>;
  status(): Promise<PlatformStatus>;
  /**
   * Returns the state of each service's replicas as their callers see it, if the services run as separate processes.
   */
  replicas?(): Promise<Pick<ReplicaView, 'services' | 'gateways'>>;
  /** Checks the ledger. @param acknowledged ids that the API has accepted: each must exist. */
  checkLedger(acknowledged?: () => Iterable<string>): Promise<CheckResult>;
  stop(): Promise<void>;
}

/** The services and the gateway of a platform on this machine, without its data folder and its servers. */
export interface RunningServices extends Omit<Platform, 'folder'> {
  /** Origin of each process's admin port. */
  admin: Record<string, string>;
  /** The URL of the store of personal keys. */
  personalKeys: string;
}
