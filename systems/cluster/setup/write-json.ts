import { replaceDurably } from '../../../runtime/disk/durable.ts'

/** Atomically replaces a file with indented JSON. */
export function writeJson(path: string, document: object): void {
  replaceDurably(path, jsonText(document))
}

export function jsonText(document: object): string {
  return `${JSON.stringify(document, undefined, 2)}\n`
}
