import { Document, isCollection, visit } from 'yaml';

export type Values = Record<string, unknown>;

const FLOW_WITHIN = 90;

/** Serialises a value as YAML for Helm. A short nested list or map is written on one line. */
export function toYaml(value: object, { anchors = false } = {}): string {
  const document = new Document(value, { version: '1.1', aliasDuplicateObjects: anchors });
  visit(document, (_, node) => {
    if (isCollection(node) && node !== document.contents && JSON.stringify(node).length < FLOW_WITHIN) node.flow = true;
  });
  return document.toString({ lineWidth: 0, directives: false }).replaceAll(/^(?:.*: )?\[ .* \]$/gm, withoutPadding);
}

/** Removes the spaces inside the brackets of a flow sequence, turning `[ a, b ]` into `[a, b]`. */
function withoutPadding(line: string): string {
  return line.replace('[ ', '[').replace(/ \]$/, ']');
}

/** Serialises a value as YAML, indented beneath a key. */
export function toYamlBlock(key: string, value: object, indent = ''): string {
  return `${indent}${key}:\n${toYaml(value).replaceAll(/^(?=.)/gm, `${indent}  `)}`;
}
