import type { Random } from '@tradewind/chassis/random.ts';
import type { Candidate, Strategy } from './strategy.ts';

/**
 * A replica takes at most this multiple of its fair share of the requests in flight. Further requests go to their
 * client's second-choice replica.
 */
const BOUND = 1.25;
/** A client is never moved away from a replica with fewer requests in flight than this. */
const ALWAYS_ROOM = 10;

/**
 * Creates the strategy that always sends a client to the same replica (rendezvous hashing). When a replica leaves, only
 * its own clients move; a new replica takes its share of clients from all others.
 */
export function ipHash(random: Random): Strategy {
  return (candidates, client) => {
    const key = client || random.id(); // A request without a client gets a random key, and so any replica.
    const inFlight = candidates.reduce((sum, candidate) => sum + candidate.inFlight, 1);
    const weights = candidates.reduce((sum, candidate) => sum + candidate.weight, 0);
    const hasRoom = ({ inFlight: own, weight }: Candidate) =>
      own < Math.max(ALWAYS_ROOM, Math.ceil((BOUND * inFlight * weight) / weights));
    const ranked = candidates
      .map((candidate) => ({ candidate, score: score(`${key} ${candidate.id}`, candidate.weight) }))
      .sort((one, other) => other.score - one.score);
    return (ranked.find(({ candidate }) => hasRoom(candidate)) ?? ranked[0])?.candidate as Candidate;
  };
}

/**
 * Computes a rendezvous score, exponentially distributed by weight, so that each candidate wins its share of all keys.
 */
function score(text: string, weight: number): number {
  return -weight / Math.log((hash(text) + 0.5) / 2 ** 32);
}

/** A 32-bit hash: FNV-1a, followed by the last step of MurmurHash3, without which similar texts stay close. */
function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) value = Math.imul(value ^ text.charCodeAt(at), 0x01000193);
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  value = Math.imul(value ^ (value >>> 13), 0xc2b2ae35);
  return (value ^ (value >>> 16)) >>> 0;
}
