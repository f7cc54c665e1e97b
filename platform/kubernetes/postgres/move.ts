import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { kubectl, type Cluster } from '../kubectl.ts';
import { countTables, readContents } from './contents.ts';
import { closeDatabase, reopenDatabase, stageCopy, swapInCopy } from './replace.ts';
import { DATABASES, readClusters, readDatabases, type Database } from './resources.ts';
import type { RestoredDatabase } from './restore.ts';
import { primaryOf, runSql, serverInPod, type Server } from './server.ts';
import { showUntilDone, type Work } from './work.ts';

/** The chart points a service at another server only if the Database there has this annotation. */
const COPIED_AT = 'tradewind.dev/copied-at';
const OWN_POD = 'postgres-0';
const IN_USE = `select distinct datname from pg_stat_activity where client_addr is not null and datname <> 'postgres';`;

interface Move {
  database: Database;
  from: Server;
  to: Server;
}

/**
 * Copies each database to the cluster that `global.postgres.next` gives it. The originals stay closed, so that they
 * acknowledge no write that the copies lack.
 * @throws Error in one line, after the originals were opened again
 */
export async function copyDatabases(cluster: Cluster, work: Work): Promise<RestoredDatabase[]> {
  await showUntilDone(work, () => describeUnready(cluster));
  const moves = await findMoves(cluster);
  await checkNoneIsLeft(moves);
  const copied: RestoredDatabase[] = [];
  try {
    work.say(
      `Closing ${moves.map(({ database }) => database.name).join(', ')}. Their services answer 503 from now on.`,
    );
    for (const { from, database } of moves) await closeDatabase(from, database.name);
    for (const move of moves) copied.push(await copy(move, work));
    await annotate(cluster, moves, `${COPIED_AT}=${new Date().toISOString()}`);
    return copied;
  } catch (error) {
    await reopen(cluster, moves).catch((cause: unknown) =>
      work.say(`The originals may still be closed, so run this again with --undo: ${errorMessage(cause)}`),
    );
    throw error;
  }
}

/** Opens the originals again, and marks their copies as out of date. @returns their names */
export async function undoCopies(cluster: Cluster): Promise<string[]> {
  const moves = await findMoves(cluster);
  await reopen(cluster, moves);
  return moves.map(({ database }) => database.name);
}

async function reopen(cluster: Cluster, moves: Move[]): Promise<void> {
  await annotate(cluster, moves, `${COPIED_AT}-`);
  for (const { from, database } of moves) await reopenDatabase(from, database.name);
}

async function readMoving(cluster: Cluster): Promise<Database[]> {
  const moving = (await readDatabases(cluster)).filter(({ movesFrom }) => movesFrom !== undefined);
  if (moving.length > 0) return moving;
  throw new Error('no database is about to move: set global.postgres.next, and deploy (docs/operate/postgresql.md)');
}

async function describeUnready(cluster: Cluster): Promise<string | undefined> {
  const moving = await readMoving(cluster);
  const targets = (await readClusters(cluster)).filter(({ name }) => moving.some((each) => each.cluster === name));
  const unready = targets.find(({ ready, spec }) => ready < spec.instances);
  if (unready) return `The cluster ${unready.name} has ${unready.ready} of ${unready.spec.instances} instances`;
  const missing = moving.find(({ isApplied }) => !isApplied);
  return missing && `Waiting until CloudNativePG has made the database ${missing.name}`;
}

async function findMoves(cluster: Cluster): Promise<Move[]> {
  const [moving, clusters] = await Promise.all([readMoving(cluster), readClusters(cluster)]);
  // A server is looked up only when it is used, so that a move can be undone while its target is down.
  const serverOf = (name = OWN_POD): Server =>
    name === OWN_POD ? serverInPod(cluster, name) : (...command) => primaryOf(cluster, clusters, name)(...command);
  return moving.map((database) => ({ database, from: serverOf(database.movesFrom), to: serverOf(database.cluster) }));
}

/** The chart's own pod goes with the next deployment, so the databases of all releases must leave it together. */
async function checkNoneIsLeft(moves: Move[]): Promise<void> {
  const pod = moves.find(({ database }) => database.movesFrom === OWN_POD)?.from;
  const inUse = pod ? (await runSql(pod, IN_USE)).split('\n') : [];
  const left = inUse.find((name) => !moves.some(({ database }) => database.name === name));
  if (left)
    throw new Error(
      `the database ${left} is in use, and would stay behind: set global.postgres.next in its release too`,
    );
}

async function copy(move: Move, work: Work): Promise<RestoredDatabase> {
  const { to, database } = move;
  await stageCopy(move, database, work);
  if ((await countTables(to, database.name)) === 0)
    await runSql(to, 'drop database if exists :"name" with (force);', { name: database.name });
  const replaced = await swapInCopy(to, database.name, new Date());
  return { database: database.name, cluster: database.cluster, ...(await readContents(to, database.name)), replaced };
}

async function annotate(cluster: Cluster, moves: Move[], change: string): Promise<void> {
  await kubectl(cluster, [
    'annotate',
    '--overwrite',
    DATABASES,
    ...moves.map(({ database }) => database.resource),
    change,
  ]);
}
