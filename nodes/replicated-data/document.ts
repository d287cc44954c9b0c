import type { NodeId } from '../../sim/machine/machine.ts'
import { count, type Counter, mergeCounters, newCounter } from './types/counter.ts'
import { mergeRegisters, newRegister, type Register, write } from './types/register.ts'
import { add, mergeSets, newSet, remove, type ReplicatedSet } from './types/set.ts'

/** A document made of three CRDTs: a counter, a register and a set. */
export interface Document {
  readonly likes: Counter
  readonly title: Register
  readonly tags: ReplicatedSet
}

export type Change =
  | { readonly action: 'like'; readonly by: number }
  | { readonly action: 'rename'; readonly title: string }
  | { readonly action: 'tag' | 'untag'; readonly tag: string }

export const newDocument: Document = { likes: newCounter, title: newRegister, tags: newSet }

/** How documents are merged and recovered. A planted bug replaces one of these. */
export interface DocumentRules {
  readonly mergeTitles: (one: Register, other: Register) => Register
  /** Returns the part of the stored document that is kept after a restart. */
  readonly kept: (document: Document, self: NodeId) => Document
}

export const documentRules: DocumentRules = { mergeTitles: mergeRegisters, kept: (document) => document }

export function changed(document: Document, self: NodeId, change: Change): Document {
  const { likes, title, tags } = document
  switch (change.action) {
    case 'like':
      return { ...document, likes: count(likes, self, change.by) }
    case 'rename':
      return { ...document, title: write(title, self, change.title) }
    case 'tag':
      return { ...document, tags: add(tags, self, change.tag) }
    case 'untag':
      return { ...document, tags: remove(tags, change.tag) }
  }
}

export function merged(one: Document, other: Document, rules: DocumentRules = documentRules): Document {
  return {
    likes: mergeCounters(one.likes, other.likes),
    title: rules.mergeTitles(one.title, other.title),
    tags: mergeSets(one.tags, other.tags),
  }
}
