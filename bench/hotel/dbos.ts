import { buildDbos } from './peers/build.ts';
import { findMismatches } from './peers/hotel.ts';
import { runSite } from './site.ts';

await runSite({ command: buildDbos(), check: findMismatches });
