import type { Release } from '../releases.ts';

const VERSION = /^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)$/;
const COMMIT = /^[0-9a-f]{7,40}$/;

/**
 * Returns the list of releases with one more, oldest first. A release that is listed with the same commit stays as it
 * is.
 * @throws Error in one line if the version or the commit is malformed, or belongs to another release
 */
export function withRelease(listed: readonly Release[], { version, commit }: Release): Release[] {
  if (!VERSION.test(version)) throw new Error(`VERSION must be like 0.3.0, not ${JSON.stringify(version)}.`);
  if (!COMMIT.test(commit))
    throw new Error(`COMMIT must be the hash of a commit, 7 digits or more, not ${JSON.stringify(commit)}.`);
  const hasCommit = (each: Release) => each.commit.startsWith(commit) || commit.startsWith(each.commit);
  const other = listed.find((each) => (each.version === version) !== hasCommit(each));
  if (other) throw new Error(`Release ${other.version} is listed with commit ${other.commit}.`);
  if (listed.some(hasCommit)) return [...listed];
  return [...listed, { version, commit }].sort((a, b) => a.version.localeCompare(b.version, 'en', { numeric: true }));
}
