import { expect, test } from '@jest/globals';
import { reasonIn } from './reason.ts';

test.each([
  'bad Storgata 12\n5003 Bergen',
  '<p>bad Zo&#235; O&#x27;Connor</p>',
  JSON.stringify({ detail: 'bad {"name": "Zo\\u00eb"}' }),
  "bad input_value='...orgata 12\\n5003 Bergen'",
])('the reason %j keeps no word of a personal value', (body) => {
  const reason = reasonIn(Buffer.from(body), ["Zoë O'Connor", 'Storgata 12\n5003 Bergen']);
  expect(reason).toMatch(/bad .*\[hidden\]/);
  expect(reason).not.toMatch(/Zo|Connor|gata|12|5003|Bergen|\n|</);
});
