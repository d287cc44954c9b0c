import type { ChordBug } from './bug.ts'
import { membershipBugs } from './membership.ts'
import { pairBugs } from './pairs.ts'
import { publishedBugs } from './published.ts'
import { withBugOption } from '../../planted-bug.ts'
import { chordNode } from '../node.ts'

export type { ChordBug } from './bug.ts'

/** All planted Chord bugs, sorted by id. */
export const chordBugs: readonly ChordBug[] = [...publishedBugs, ...membershipBugs, ...pairBugs]

export const chordNodeWithBug = withBugOption(chordNode, chordBugs)
