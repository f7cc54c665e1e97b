// This command imports only Node.js modules, because it runs in the operator's pod and shares its memory limit.
import { get } from 'node:http';
import { text } from 'node:stream/consumers';

const [command, name, ...others] = process.argv.slice(2);
if (command !== 'explain' || !name || others.length > 0) {
  process.stderr.write(
    'usage: tradewind-operator explain NAME\n\nShows the latest scaling decision for the ResilientService NAME.\n',
  );
  process.exit(2);
}
const url = `http://127.0.0.1:${process.env['ADMIN_PORT'] ?? 9090}/decisions/${encodeURIComponent(name)}`;
get(url, (answer) => {
  void text(answer).then((page) => {
    (answer.statusCode === 200 ? process.stdout : process.stderr).write(page);
    process.exitCode = answer.statusCode === 200 ? 0 : 1;
  });
}).on('error', ({ message }) => {
  process.stderr.write(`tradewind-operator: the operator does not answer: ${message}\n`);
  process.exitCode = 1;
});
