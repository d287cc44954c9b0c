import type { DhtBug } from './bug.ts'

/** Planted bugs in storing large values as files, a feature that `dht-kv` does not use. */
export const fileBugs: readonly DhtBug[] = [
  {
    id: 'files-named-again',
    about: 'File numbers start again after a restart, so new values are written to the files of old values',
    violates: 'all replicas are equal; no acknowledged file is lost',
    rarity: 'common',
    rules: { fileName: (_generation, number) => `${number}` },
  },
]

/** A bug that shows only if power fails between two disk writes, so a dedicated test triggers that repeatedly. */
export const uncheckedFiles: DhtBug = {
  id: 'unchecked-files',
  about: 'A node returns the contents of a torn or corrupted file without verifying them',
  violates: 'an answer holds every acknowledged write',
  rarity: 'very rare',
  rules: { isIntact: () => true },
}
