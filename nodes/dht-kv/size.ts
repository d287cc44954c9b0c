import { z } from 'zod'

const UNITS: Readonly<Record<string, number>> = { B: 1, KiB: 1024, MiB: 1024 * 1024 }
const MAX_BYTES = 8 * 1024 * 1024

/** Parses a size such as `64KiB` or `2MiB` into bytes, up to 8 MiB. */
export const sizeSchema: z.ZodType<number> = z.string().transform((text, context) => {
  const [, amount, unit] = /^(\d+)(B|KiB|MiB)$/.exec(text) ?? []
  const bytes = Number(amount) * (UNITS[unit ?? ''] ?? Number.NaN)
  if (bytes >= 1 && bytes <= MAX_BYTES) return bytes
  context.addIssue({
    code: 'custom',
    message: `"${text}" is not a valid size. Use a value such as 64KiB or 2MiB, up to 8MiB`,
  })
  return z.NEVER
})

/** Writes a size for a parameters file, in the largest unit that divides it. */
export function formatSize(bytes: number): string {
  const [unit, unitBytes] = Object.entries(UNITS)
    .reverse()
    .find(([, size]) => bytes % size === 0)!
  return `${bytes / unitBytes}${unit}`
}
