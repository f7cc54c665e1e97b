import { withBed } from '../../test/bed/bed.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { Guests } from '../../test/bed/guests.ts';
import { launchHosted } from '../../test/bed/hosted.ts';
import { installProject } from '../../test/bed/install.ts';
import { Project } from '../../test/bed/project.ts';
import { readNumber, readParts } from '../../test/bed/settings.ts';
import { idle, killAndRoll, restartDatabase } from '../hotel/serve-trials.ts';
import { judgeBookings } from '../hotel/stored-bookings.ts';

// Runs the hotel from the tarball as two processes of `tradewind serve`: docs/operate/serve.md.

/** The ways to the database. */
const WAYS = {
  direct: { pooler: false, trials: [killAndRoll, idle, restartDatabase] },
  pgbouncer: { pooler: { max_prepared_statements: 500 }, trials: [killAndRoll, idle, restartDatabase] },
  unprepared: { pooler: { max_prepared_statements: 0 }, trials: [killAndRoll] },
} as const;

const ways = readParts(['direct', 'pgbouncer', 'unprepared']);
const perSecond = readNumber('LOAD', 20);

await experiment(async (shared) => {
  const { folder } = await installProject(shared, { example: 'hotel' });
  for (const way of ways)
    await withBed(way, async (bed) => {
      const hotel = new Project(bed, folder, { env: { ADMIN_PORT: '0', DRAIN_MS: '1000' } });
      const hosted = await launchHosted(hotel, WAYS[way].pooler);
      const guests = new Guests(hosted.client);
      for (const trial of WAYS[way].trials)
        report(`${way}, ${trial.name}`, await trial({ ...hosted, guests, perSecond }));
      report(`${way}, ledger`, await judgeLedger(hotel, guests.bookings.keys()));
      report(`${way}, bookings`, await judgeBookings(hosted.system.databaseUrl('bookings'), guests));
    });
});
