import path from 'node:path';
import { expect, test } from '@jest/globals';
import { databaseOf, withDatabase } from '@tradewind/chassis/postgres/hosts.ts';
import { withBed } from '../../test/bed/bed.ts';
import { judgeLedger } from '../../test/bed/experiment.ts';
import { Guests } from '../../test/bed/guests.ts';
import { launch } from '../../test/bed/launch.ts';
import { Project } from '../../test/bed/project.ts';
import { today, versionOf, type Version } from '../../test/bed/versions.ts';
import { sql } from '../../test/harness/database.ts';
import { startedReleases } from '../harness/scope.ts';
import { isBefore } from '../releases.ts';

const backups = startedReleases
  .filter(({ version }) => !isBefore(version, '0.8.0'))
  .flatMap((release) => ['rooms', 'bookings'].map((service) => ({ release, service })));

test.each(backups)(
  "a backup that $release.version has made of $service is restored under today's running services, and recovered",
  ({ release, service }) =>
    withBed('backup', async (bed) => {
      const booked: string[] = [];
      async function start(checkout: Version) {
        const hotel = new Project(bed, path.join(checkout.root, 'examples/hotel'), { checkout });
        const system = await launch(hotel, 'embedded', { data: path.join(bed.folder, 'data') });
        const guests = new Guests(await system.connect());
        async function book() {
          for (let n = 0; n < 10; n += 1) booked.push((await guests.visit(n)).stay.bookingId);
          expect(guests.client.failures).toEqual([]);
          expect(await judgeLedger(hotel, booked)).toMatchObject({ holds: true });
        }
        async function administer(...statements: string[]) {
          for (const each of statements) await sql(withDatabase(system.databaseUrl(service), 'postgres'), each);
        }
        return { hotel, system, book, administer };
      }

      const before = await start(await versionOf(release));
      const database = databaseOf(before.system.databaseUrl(service));
      await before.book();
      await before.administer(
        `alter database ${database} allow_connections false`,
        `select pg_terminate_backend(pid) from pg_stat_activity where datname = '${database}'`,
        `create database backup template ${database}`,
        `alter database ${database} allow_connections true`,
      );
      await before.book();
      await before.system.stop();

      const { hotel, book, administer } = await start(today);
      await book();
      await administer(`drop database ${database} with (force)`, `alter database backup rename to ${database}`);
      expect(JSON.parse(await hotel.tradewind('recover', '--json'))).toMatchObject({ extent: 'short', losses: [] });
      await book();
    }),
  600_000,
);
