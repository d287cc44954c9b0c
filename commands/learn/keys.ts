import type { Teaching } from './teaching.ts'

/**
 * The key hints for the last line, most important first because narrow terminals truncate it. A lesson overrides some
 * keys.
 */
export function keysFor(lesson: Teaching | undefined, canPlay: boolean): string {
  const ofLesson = lesson?.keys
  const keys = [
    ofLesson,
    canPlay ? 'space play' : undefined,
    'n/p step  ? help  q quit  Tab branch  j/k choose',
    ofLesson === undefined ? 'Enter deliver' : undefined,
    'x drop  c crash  r restart  P/h partition',
  ]
  return keys.filter((words) => words !== undefined).join('  ')
}

/** The help screen: the available keys, then the diagram legend. */
export function helpFor(lesson: Teaching | undefined): readonly string[] {
  const ofLesson = lesson?.keys
  const choosesNodes = lesson?.isOpen !== true
  return [
    `${ofLesson === undefined ? '' : `${ofLesson}; `}space play or pause; n p next, previous event; g G first, last event; b next violation; / search events, w show this event's causes; f fold or unfold heartbeats`,
    `${choosesNodes ? '1-9 choose a node; ' : ''}c crash the chosen node, r restart it; P isolate it, h heal all partitions; K speed up its clock`,
    `j k select a pending event; ${ofLesson === undefined ? 'Enter run it now; ' : ''}x drop the message, D duplicate it, z delay it; t fire the timer`,
    'A fire all timers of that name at once; T continue with new randomness; o send a client request; Tab next branch',
    'Each change creates a branch and keeps the original run. S saves this branch as a test; E exports it as HTML or for another tool',
    'LEGEND  arrow: message delivered, or dropped at x; dot: timer, disk or client event; ^ start, X crash',
    "C1 F1 L1 became candidate, follower, leader in term 1; * after a node's name: this event changed it",
  ]
}
