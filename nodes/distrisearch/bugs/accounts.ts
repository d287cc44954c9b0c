import { SERVED_IN_OUTAGE } from '../properties/served-in-outage.ts'
import type { SearchBug } from './bug.ts'

/** Bugs in where a cluster keeps its records. */
export const accountBugs: readonly SearchBug[] = [
  {
    id: 'accounts-like-files',
    about: 'Accounts have only as many replicas as chunks, so two failures of five can lock a user out',
    violates: SERVED_IN_OUTAGE,
    rarity: 'common',
    rules: { widensAccessRecords: false, widensFileRecords: false },
  },
  {
    id: 'records-like-chunks',
    about:
      'File records have only as many replicas as chunks, so two failures of five make a file with a live copy unavailable',
    violates: SERVED_IN_OUTAGE,
    rarity: 'common',
    rules: { widensFileRecords: false },
  },
]
