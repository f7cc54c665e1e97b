import type { Parameter, ResponseObject } from './document.ts';

export const lastEventId: Parameter = {
  name: 'Last-Event-ID',
  in: 'header',
  required: false,
  description: 'For an event stream: the id of the last event that you have. That answer is not sent again.',
  schema: { type: 'string' },
};

/** Adds the event stream to the responses of a `GET` that the gateway can serve as one. */
export function describeEventStream(responses: Record<string, ResponseObject>): Record<string, ResponseObject> {
  const { 200: found } = responses;
  if (!found) return responses;
  const description = 'Server-sent events. The data of each is the whole current answer, as JSON.';
  const content = { ...found.content, 'text/event-stream': { schema: { type: 'string', description } } };
  return { ...responses, 200: { ...found, content } };
}
