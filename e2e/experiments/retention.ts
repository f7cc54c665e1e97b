import { withBed, type Bed } from '../../test/bed/bed.ts';
import { experiment } from '../../test/bed/experiment.ts';
import { readNumber, readParts } from '../../test/bed/settings.ts';
import { playLongPause, playReleases } from '../retention/hotel.ts';
import { playMove } from '../retention/move.ts';
import { playSteadyLoad } from '../retention/steady.ts';

// Lets data expire under load, after a long pause, from earlier releases and across a move: docs/evidence/runs.md.

const perSecond = readNumber('LOAD', 10);
const PARTS = {
  serve: (bed: Bed) => playSteadyLoad(bed, 'serve', perSecond),
  compose: (bed: Bed) => playSteadyLoad(bed, 'compose', perSecond),
  pause: playLongPause,
  releases: playReleases,
  move: playMove,
};
const parts = readParts(Object.keys(PARTS) as (keyof typeof PARTS)[]);

await experiment(async ({ folder }) => {
  process.env.INSTALLATIONS ??= `${folder}/installations`;
  for (const part of parts) {
    console.log(part);
    await withBed(`retention-${part}`, PARTS[part]);
  }
});
