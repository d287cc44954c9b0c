import { crc32 } from '../../../sim/encoding/checksum.ts'
import { encodePlain } from '../../../sim/encoding/encoding.ts'
import type { Pipeline } from './pipeline.ts'

/**
 * Hashes the source text of a pipeline's functions, and the other fields of its declaration. The text of a function is
 * the same in every version of Node. It does not include what the function calls or captures.
 */
export function codeHashOf({ sources, stages, answers }: Pick<Pipeline, 'sources' | 'stages' | 'answers'>): string {
  const text = JSON.stringify([sources, stages, answers], (_key, value: unknown) =>
    // Git converts line endings on Windows.
    typeof value === 'function' ? String(value).replaceAll('\r\n', '\n') : value,
  )
  return crc32(encodePlain(text)).toString(16).padStart(8, '0')
}
