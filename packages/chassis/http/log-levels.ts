import { z } from 'zod';
import { logLevelNames, type LogLevels } from '../log-levels.ts';
import { jsonResponse } from './json-response.ts';
import { parseJson } from './json.ts';
import { mapErrorToProblem } from './map-error.ts';
import { isLoopback } from './loopback.ts';
import { Problem } from './problem.ts';
import type { Handler, RawRequest } from './raw.ts';
import { validate } from './validation.ts';

export const LOG_LEVELS_PATH = '/log-levels';

const DEFAULT_SECONDS = 600;
const DAY = 86_400;

const change = z.strictObject({
  level: z.enum([...logLevelNames, 'usual']),
  service: z.string().optional(),
  seconds: z.int().min(1).max(DAY).default(DEFAULT_SECONDS),
});

/**
 * Adds `/log-levels` in front of a handler: GET returns the levels, PUT changes them for a while. Changes are accepted
 * from this machine or pod only, and from no web page: access to the metrics port must not be enough to fill the disk
 * with debug logs.
 */
export function withLogLevels(handler: Handler, levels: LogLevels): Handler {
  return async (request) => {
    if (request.path !== LOG_LEVELS_PATH) return handler(request);
    try {
      if (request.method === 'PUT') applyChange(request, levels);
      else if (request.method !== 'GET')
        throw new Problem('method-not-allowed', 'Use GET or PUT.', { headers: { allow: 'GET, PUT' } });
      return jsonResponse(200, { services: levels.status() });
    } catch (error) {
      return mapErrorToProblem(error).response;
    }
  };
}

/**
 * Applies a `PUT /log-levels` request.
 * @throws Problem `forbidden` · `malformed-json` · `request-invalid`
 */
function applyChange({ remote, headers, body }: RawRequest, levels: LogLevels): void {
  if (!isLoopback(remote) || headers['origin'] !== undefined)
    throw new Problem('forbidden', 'Levels are changed from the same machine or pod only.');
  const { seconds, ...given } = validate(change, parseJson(body), 'body');
  if (given.service !== undefined && !levels.services.includes(given.service))
    throw new Problem('request-invalid', `This process has ${levels.services.join(', ')}.`);
  levels.change({ ...given, forMs: seconds * 1_000 });
}
