// This service was there before Tradewind, and imports nothing of it. The gateway tells it who calls.
import { randomUUID } from 'node:crypto';
import express from 'express';

const claims = [];
const claimsOf = (request) => claims.filter(({ customer }) => customer === request.get('X-Caller-Id'));

express()
  .post('/claims', express.json(), (request, response) => {
    const claim = { id: randomUUID(), customer: request.get('X-Caller-Id'), parcelId: request.body?.parcelId };
    claims.push(claim);
    response.status(201).cookie('last-claim', claim.id).json(claim);
  })
  .get('/claims', (request, response) => response.json({ items: claimsOf(request) }))
  .listen(process.env.PORT, process.env.HOST);
