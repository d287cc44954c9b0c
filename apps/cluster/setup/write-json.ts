import { replaceDurably } from '../../../runtime/disk/durable.ts'

/** A file for people and programs, replaced as a whole: whoever reads it finds the old one or the new one. */
export function writeJson(path: string, document: object): void {
  replaceDurably(path, `${JSON.stringify(document, undefined, 2)}\n`)
}
