import { Document, isCollection, visit } from 'yaml';

const FLOW_WITHIN = 90;

/** YAML as Helm reads it. A short list or map below the top stands on one line. */
export function toYaml(value: object, { anchors = false } = {}): string {
  const document = new Document(value, { version: '1.1', aliasDuplicateObjects: anchors });
  visit(document, (_, node) => {
    if (isCollection(node) && node !== document.contents && JSON.stringify(node).length < FLOW_WITHIN) node.flow = true;
  });
  return document.toString({ lineWidth: 0, directives: false }).replaceAll(/^(?:.*: )?\[ .* \]$/gm, withoutPadding);
}

/** `[a, b]` for `[ a, b ]`. */
function withoutPadding(line: string): string {
  return line.replace('[ ', '[').replace(/ \]$/, ']');
}

/** The same, indented as the value of a key. */
export function toYamlBlock(key: string, value: object, indent = ''): string {
  return `${indent}${key}:\n${toYaml(value).replaceAll(/^(?=.)/gm, `${indent}  `)}`;
}
