import { z } from 'zod'

export const MOST_PIECES = 100_000

export const hashSchema = z.string().regex(/^[0-9a-f]{64}$/)
export const uploadSchema = z.string().regex(/^[A-Za-z0-9._-]{1,128}$/)
export const revisionSchema = z.int().min(1)
export const fileName = { node: z.string().min(1).max(256), path: z.string().min(1).max(4_096) }

const content = z.strictObject({
  type: z.string().max(64),
  sizeBytes: z.int().nonnegative(),
  modifiedMs: z.number(),
  hash: hashSchema,
  pieces: z.array(hashSchema).max(MOST_PIECES),
  pieceBytes: z.int().min(1),
  text: z.string(),
})

export const versionFields = { ...fileName, upload: uploadSchema, content: content.nullable() }

/** A file version, as stored and as returned to clients. */
export const versionSchema = z.strictObject({ ...versionFields, revision: revisionSchema })
