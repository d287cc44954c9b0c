import { z } from 'zod'
import { revisionSchema, uploadSchema } from './version-schema.ts'
import { isLater, type VersionName } from './version.ts'

/**
 * A writer's announcement of the version that it is about to store. It is kept beside the file's versions, under the same
 * key, until a later version replaces both. Of two concurrent writers, at least one therefore sees the other.
 */
export interface Claim extends VersionName {
  /** The upload that the writer found as the latest version, or null if it found none. */
  readonly follows: string | null
  /** Set on a second copy of the claim, once its version can no longer be stored. */
  readonly isWithdrawn?: boolean | undefined
}

export const claimSchema = z.strictObject({
  revision: revisionSchema,
  upload: uploadSchema,
  follows: uploadSchema.nullable(),
  isWithdrawn: z.boolean().optional(),
})

/** A version is a JSON object, so this prefix tells the two apart without parsing the text of a file. */
const PREFIX = 'claim '

export function encodeClaim(claim: Claim): string {
  return PREFIX + JSON.stringify(claim)
}

export function claimsIn(values: readonly string[]): readonly Claim[] {
  const encoded = values.filter((value) => value.startsWith(PREFIX))
  return encoded.map((value) => claimSchema.parse(JSON.parse(value.slice(PREFIX.length))))
}

/** The claims whose versions may still be stored, and would then win over this one. */
export function openClaimsAfter(version: VersionName | undefined, claims: readonly Claim[]): readonly Claim[] {
  const isWithdrawn = ({ revision, upload }: Claim): boolean =>
    claims.some((other) => other.isWithdrawn === true && other.revision === revision && other.upload === upload)
  return claims.filter((claim) => (version === undefined || isLater(claim, version)) && !isWithdrawn(claim))
}

/** The lowest revision that wins over the latest version and every claim. */
export function nextRevision(latest: VersionName | undefined, claims: readonly Claim[]): number {
  return 1 + Math.max(latest?.revision ?? 0, ...claims.map(({ revision }) => revision))
}
