import { utf8Length, writeUtf8 } from '../../../sim/encoding/utf8.ts'
import { type FileName, sha256Of } from './version.ts'

/** The id of one version: the SHA-256 of the node name, path and content hash, each prefixed with its length. */
export function fileId({ node, path }: FileName, contentHash: string): string {
  const text = [node, path, contentHash].map((part) => `${utf8Length(part)}:${part}`).join('')
  const bytes = new Uint8Array(utf8Length(text))
  writeUtf8(text, bytes, 0)
  return sha256Of(bytes)
}
