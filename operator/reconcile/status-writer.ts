import { isDeepStrictEqual } from 'node:util';
import { PatchStrategy, setHeaderOptions } from '@kubernetes/client-node';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { ApiServerError } from '../kubernetes/api-server-error.ts';
import type { ApiServer } from '../kubernetes/api-server.ts';
import {
  API_GROUP,
  API_VERSION,
  KIND,
  RESOURCE,
  type Condition,
  type ResilientService,
  type ResilientServiceStatus,
} from '../resource/resilient-service.ts';

/** The condition and the status fields that one reconciler owns. */
export interface StatusPart extends Omit<ResilientServiceStatus, 'conditions'> {
  condition: Pick<Condition, 'status' | 'reason' | 'message'>;
}

interface StatusWriterOptions {
  api: ApiServer;
  clock: Clock;
  /** Type of the reconciler's condition, such as `Ready`. */
  condition: string;
}

interface Written {
  status: ResilientServiceStatus;
  at: number;
}

/** Interval for writing the status when only the signals' values have changed. */
const FIGURES_EVERY_MS = 5_000;
const MISSING = 404;

/**
 * Writes one reconciler's part of a resource's status. It uses server-side apply with its own field manager, so that it
 * does not overwrite the other reconcilers' parts.
 */
export class StatusWriter {
  readonly #options: StatusWriterOptions;
  #written: Written | undefined;
  #isBehind = false;

  constructor(options: StatusWriterOptions) {
    this.#options = options;
  }

  /** Whether the last write was postponed, so that the status shows older figures. */
  get isBehind(): boolean {
    return this.#isBehind;
  }

  /**
   * Writes the status if it has changed.
   * @param part undefined if the reconciler does not apply to the resource
   * @throws when the API server refuses or does not answer
   */
  async write(service: ResilientService, part: StatusPart | undefined): Promise<void> {
    const { clock, condition: type } = this.#options;
    const before = (this.#written?.status ?? service.status)?.conditions?.find((each) => each.type === type);
    if (!part && !before) return;
    const now = new Date(clock.now()).toISOString();
    const status = part ? describeStatus(service, { type, part, before, now }) : {};
    const at = clock.elapsed();
    const isWritten = this.#isWritten(status, service);
    this.#isBehind = !isWritten;
    if (isWritten || this.#canWait(status, at)) return;
    await this.#send(service, status);
    this.#written = { status, at };
    this.#isBehind = false;
  }

  #isWritten(status: ResilientServiceStatus, service: ResilientService): boolean {
    return this.#written ? isDeepStrictEqual(this.#written.status, status) : isContained(status, service.status);
  }

  /** Whether a write can be postponed. It can if only the signals' values changed, since nothing acts on them. */
  #canWait(status: ResilientServiceStatus, now: number): boolean {
    if (!this.#written) return false;
    const { status: before, at } = this.#written;
    return (
      now - at < FIGURES_EVERY_MS &&
      isDeepStrictEqual({ ...before, signals: undefined }, { ...status, signals: undefined })
    );
  }

  async #send({ metadata: { name, namespace } }: ResilientService, status: ResilientServiceStatus): Promise<void> {
    const { api, condition } = this.#options;
    const fieldManager = `tradewind-operator-${condition.toLowerCase()}`;
    const body = { apiVersion: `${API_GROUP}/${API_VERSION}`, kind: KIND, metadata: { name, namespace }, status };
    try {
      await api.custom.patchNamespacedCustomObjectStatus(
        { ...RESOURCE, namespace, name, fieldManager, force: true, body },
        setHeaderOptions('Content-Type', PatchStrategy.ServerSideApply),
      );
    } catch (error) {
      // A 404 means that the resource was deleted meanwhile.
      if (!(error instanceof ApiServerError && error.status === MISSING)) throw error;
    }
  }
}

/** Whether the resource already has this status, so that a new leader need not write it again. */
function isContained(
  { conditions: [condition] = [], ...fields }: ResilientServiceStatus,
  known: ResilientServiceStatus = {},
): boolean {
  if (!condition) return false;
  return (
    isDeepStrictEqual(
      known.conditions?.find(({ type }) => type === condition.type),
      condition,
    ) && Object.entries(fields).every(([name, value]) => isDeepStrictEqual(known[name as keyof typeof known], value))
  );
}

interface Description {
  type: string;
  part: StatusPart;
  before: Condition | undefined;
  /** The current time, in RFC 3339 format. */
  now: string;
}

export function describeStatus(
  { metadata: { generation } }: ResilientService,
  { type, part: { condition, ...fields }, before, now }: Description,
): ResilientServiceStatus {
  return {
    ...fields,
    conditions: [
      {
        type,
        ...condition,
        lastTransitionTime: before?.status === condition.status ? before.lastTransitionTime : now,
        ...(generation !== undefined && { observedGeneration: generation }),
      },
    ],
  };
}
