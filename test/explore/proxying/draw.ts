import * as fc from 'fast-check';

// Headers are texts with one character for each byte.

const utf8 = (text: string) => Buffer.from(text).toString('latin1');
const value = fc.oneof(
  fc.constantFrom('', 'a,  b', '"q\\""', 'a\tb', utf8('Prüfung 北'), 'Pr\xfcfung', utf8('voilà'), 'x'.repeat(1_500)),
  fc.string().map((text) => text.trim()),
);
const headers = (names: string[], fixed: string[]) =>
  fc
    .tuple(
      fc.array(
        fc.tuple(fc.constantFrom(...names), value).map((each) => each.join(': ')),
        { maxLength: 6 },
      ),
      fc.shuffledSubarray(fixed, { maxLength: 4 }),
    )
    .map((each) => each.flat());
const bytes = fc.constantFrom(0, 0, 1, 100, 9_000, 70_000, 300_000);
/** Whether a body comes in two halves, with a pause before each. */
const isSlow = fc.nat(11).map((each) => each === 5);
const DATE = 'Wed, 21 Oct 2099 07:28:00 GMT';

const request = fc.record({
  method: fc.constantFrom(
    'GET',
    'GET',
    'POST',
    'POST',
    'HEAD',
    'PUT',
    'PATCH',
    'DELETE',
    'OPTIONS',
    'PROPFIND',
    'MKCOL',
    'REPORT',
    'PURGE',
    'QUERY',
  ),
  path: fc.array(
    fc.constantFrom(
      '',
      'a',
      '.',
      'a..b',
      '%2F',
      '%C3%BC',
      '%FC',
      'a;b=1',
      '{x}',
      '[1]',
      'a|b',
      '\\',
      '~:@',
      '%25',
      'docs',
    ),
    { maxLength: 4 },
  ),
  query: fc.constantFrom(
    '',
    '?',
    '?a=1&a=2',
    '?q=%zz',
    '?a[]=|"',
    '?tenant=x',
    '?after=1&access_token=x',
    '??/../',
    `?${'q'.repeat(4_000)}`,
  ),
  headers: headers(
    [
      'X-Own',
      'X_Under',
      'Accept',
      'Prefer',
      'Idempotency-Key',
      'Referer',
      'Constructor',
      'Origin',
      'Content-Disposition',
    ],
    [
      `Date: ${DATE}`,
      'Cookie: a=1; b="2"',
      'Range: bytes=0-1',
      'If-None-Match: "1"',
      'If-Match: *',
      'Content-Type: text/xml',
      'Content-Encoding: br',
      'Accept-Encoding: gzip',
      'Authorization: Basic YTpi',
      'Expect: 100-continue',
      'Upgrade: h2c\r\nConnection: Upgrade',
    ],
  ),
  framing: fc.constantFrom('length', 'length', 'chunks'),
  bytes,
  isSlow,
});

const answer = fc.record({
  interim: fc.constantFrom('', '', '', '', '', '102 Processing', '103 Early Hints'),
  status: fc.constantFrom(
    200,
    200,
    200,
    201,
    202,
    204,
    205,
    206,
    207,
    299,
    302,
    304,
    400,
    401,
    404,
    413,
    421,
    429,
    500,
    503,
    599,
  ),
  headers: headers(
    [
      'X-Own',
      'X_Under',
      'Set-Cookie',
      'WWW-Authenticate',
      'Content-Disposition',
      'Link',
      'Vary',
      'Constructor',
      'Cache-Control',
    ],
    [
      `Expires: ${DATE}`,
      `Last-Modified: ${DATE}`,
      'ETag: "1"',
      'Content-Type: text/event-stream',
      'Content-Encoding: gzip',
      'Location: https://example.org/a',
      'Retry-After: 1',
      'Content-Range: bytes 0-1/9',
    ],
  ),
  framing: fc.constantFrom('length', 'length', 'chunks', 'close'),
  isLengthFirst: fc.boolean(),
  bytes,
  isSlow,
});

export const exchange = fc.record({ request, answer });

export type Exchange = typeof exchange extends fc.Arbitrary<infer Value> ? Value : never;
