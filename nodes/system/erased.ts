/** Stands for one of a user's types, in code that serves any system. `unknown` would refuse the user's callbacks. */
// oxlint-disable-next-line typescript/no-explicit-any -- see above
export type Erased = any
