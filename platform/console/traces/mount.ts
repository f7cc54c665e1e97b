import express, { type Express, type NextFunction, type Request, type Response } from 'express';
import { readOtlpSpans } from './otlp.ts';
import type { TraceStore } from './store.ts';

/** The endpoint of OTLP/HTTP, where collectors and services send their spans. */
const ENDPOINT = '/v1/traces';
/** The largest request body after decompression. Exporters send some hundred spans at a time. */
const BODY_LIMIT = '4mb';

/** Adds the OTLP/HTTP endpoint that receives spans as JSON, and puts them into the store. */
export function mountTraceEndpoint(app: Express, traces: Pick<TraceStore, 'add'>): void {
  app.post(ENDPOINT, express.json({ limit: BODY_LIMIT }), (request: Request, response: Response) => {
    if (!request.is('json')) return void response.status(415).json({ message: 'Send application/json.' });
    const spans = readOtlpSpans(request.body);
    if (!spans) return void response.status(400).json({ message: 'This is not an ExportTraceServiceRequest.' });
    for (const span of spans) traces.add(span);
    response.json({});
  });
  app.use(ENDPOINT, (error: { status?: number }, _: Request, response: Response, next: NextFunction) => {
    if (response.headersSent) next(error);
    else response.status(error.status ?? 400).json({ message: 'The body cannot be read.' });
  });
}
