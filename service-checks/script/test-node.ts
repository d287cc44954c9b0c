/** The node on which the body runs. */
export const TEST_NODE = 'test'
