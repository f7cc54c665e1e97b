import { createHmac } from 'node:crypto';
import { Session, type Reply, type Target } from '../session.ts';

/** A program that calls the system in ../../marina, as written against one release. */
export interface MarinaClient {
  /** The lists that show all that the client has stored. */
  lists: string[];
  /** The service in which the client claims unique values. */
  claimsIn?: string;
  /** Stores data under a new id in both tenants, and checks each answer. */
  begin(marina: Marina, id: string): Promise<void>;
  /** Goes on with the data that `begin` has stored, perhaps on another version. */
  resume(marina: Marina, id: string): Promise<void>;
}

/** The callers of the marina: a warden of each of two tenants, and the bank, which has no token. */
export type Marina = Record<'north' | 'south' | 'bank', Session>;

export async function enterMarina(target: Target): Promise<Marina> {
  const wardenOf = (tenant: string) =>
    Session.open(target, '--tenant', tenant, '--customer', 'wanda', '--roles', 'warden');
  const [north, south] = await Promise.all([wardenOf('north'), wardenOf('south')]);
  return { north, south, bank: new Session(target.origin) };
}

/** Sends a signed delivery to the bank's webhook. */
export function deliver({ bank }: Marina, body: object, secret = 'marina'): Promise<Reply> {
  const signature = createHmac('sha256', secret).update(JSON.stringify(body)).digest('hex');
  return bank.send('POST', '/webhooks/bank', { body, headers: { 'bank-signature': signature } });
}
