import { expect, test } from '@jest/globals';
import { buffer } from 'node:stream/consumers';
import * as fc from 'fast-check';
import { closeFrame, FrameRelay } from './frames.ts';

const frame = fc.tuple(fc.constantFrom(0, 1, 125, 126, 300, 65_536), fc.boolean()).map(([bytes, isMasked]) => {
  const [length = 0, ...extended] =
    bytes < 126 ? [bytes] : bytes < 65_536 ? [126, bytes >> 8, bytes & 255] : [127, 0, 0, 0, 0, 0, 1, 0, 0];
  return Buffer.concat([
    Buffer.from([0x82, length | (isMasked ? 0x80 : 0), ...extended]),
    Buffer.alloc(bytes + (isMasked ? 4 : 0), 0x88),
  ]);
});

test('a Close follows the frame that is under way, wherever that is cut', () =>
  fc.assert(
    fc.property(fc.array(frame, { maxLength: 3 }), frame, fc.nat(20), async (earlier, current, cut) => {
      const [relay, close] = [new FrameRelay(), closeFrame(1001, '', 'client')];
      const passed = buffer(relay);
      await new Promise((written) => relay.write(Buffer.concat([...earlier, current.subarray(0, cut)]), written));
      relay.closeWith(close);
      relay.end(Buffer.concat([current.subarray(cut), current]));
      expect((await passed).equals(Buffer.concat([...earlier, ...(cut > 0 ? [current] : []), close]))).toBe(true);
    }),
    { seed: 1, numRuns: 200 },
  ));
