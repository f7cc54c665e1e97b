import path from 'node:path';
import type { Version } from '../../test/bed/versions.ts';
import { copyUpgraded, type Edits } from '../harness/upgrade-steps.ts';
import { isBefore } from '../releases.ts';

/** The upgrade steps of 0.9.0, without which a later version refuses to open the data of these systems. */
const EDITS = {
  ferry: {
    'tickets.ts': [
      ["trip, { owner: 'passenger'", "trip, { takes: 'all', owner: 'passenger'"],
      ["status, { owner: 'passenger'", "status, { shows: 'all', owner: 'passenger'"],
    ],
  },
  laundry: {
    'system.ts': [["['customer'], strip", "['customer'], shared: true, strip"]],
    'counter.ts': [
      ["{ roles: ['customer'] }", "{ roles: ['customer'], shared: true }"],
      ['wash, everybody', "wash, { ...everybody, takes: 'all' }"],
      ['Hang, everybody', "Hang, { ...everybody, takes: 'all', shows: 'all' }"],
      ['Collect, everybody', "Collect, { ...everybody, takes: 'all', shows: 'all' }"],
      [', everybody)', ", { ...everybody, shows: 'all' })"],
    ],
  },
  marina: {
    'berths.ts': [
      ["{ roles: ['warden'] }", "{ roles: ['warden'], shared: true }"],
      ['Lease, staff', "Lease, { ...staff, takes: 'all', shows: 'all' }"],
      ['leases, staff', "leases, { ...staff, shows: 'all' }"],
    ],
    'office.ts': [
      ['Register, staff', "Register, { ...staff, takes: 'all', shows: 'all' }"],
      ['billing, staff', "billing, { ...staff, takes: 'all' }"],
    ],
  },
} satisfies Record<string, Edits>;

/** Whether a user of this version has taken the upgrade steps. */
export function hasUpgraded({ name }: Version): boolean {
  return !isBefore(name, '0.9.0');
}

/** Returns the folder of a system as its user has it on a version. */
export function folderOn(version: Version, name: keyof typeof EDITS): string {
  const folder = path.join(import.meta.dirname, name);
  return hasUpgraded(version) ? copyUpgraded(folder, EDITS[name]) : folder;
}
