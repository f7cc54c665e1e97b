import path from 'node:path';
import { copyUpgraded, type Edits } from '../harness/upgrade-steps.ts';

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

/** Returns the folder of a system as its user has it after the upgrade steps of the changelog. */
export function upgraded(name: keyof typeof EDITS): string {
  return copyUpgraded(path.join(import.meta.dirname, name), EDITS[name]);
}
