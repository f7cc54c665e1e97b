import { expect, test } from '@jest/globals';
import { toRequest } from './request-words.ts';

const read = (line: string[]) => toRequest(line[0]!, line[1]!, line.slice(2));

test.each<[string[], object]>([
  [['post', '/rooms', 'id=101', 'beds:=2', 'note=a=b:=c'], { body: { id: '101', beds: 2, note: 'a=b:=c' } }],
  [['POST', '/rooms', ' {"id": "101"}'], { body: { id: '101' } }],
  [['POST', '/rooms'], {}],
  [['GET', '/rooms', 'floor=1 & 2'], { path: '/rooms?floor=1+%26+2' }],
  [['DELETE', '/rooms?a=1', 'b:=true'], { path: '/rooms?a=1&b=true' }],
  [['GET', '/rooms/süd #1%2B'], { path: '/rooms/s%C3%BCd%20%231%2B' }],
])('%j is a request', (line, request) => {
  expect(read(line)).toEqual({ method: line[0]!.toUpperCase(), path: '/rooms', ...request });
});

test.each<[string[], string]>([
  [['FETCH', '/rooms'], 'is not a method'],
  [['GET', 'rooms'], 'begins with a slash'],
  [['GET', '/rooms/{id}'], 'in the place of {id}'],
  [['GET', '/rooms', '{}'], 'has no body'],
  [['POST', '/rooms', 'id'], 'is not a field'],
  [['POST', '/rooms', 'id:=abc'], 'the value of id is not JSON'],
  [['POST', '/rooms', 'id=1', 'id=2'], 'given twice'],
  [['POST', '/rooms', '{id:', '1}'], 'put it in quotes'],
  [['POST', '/rooms', '@/nowhere/body.json'], 'cannot be read'],
])('%j is refused', (line, says) => {
  expect(() => read(line)).toThrow(says);
});
