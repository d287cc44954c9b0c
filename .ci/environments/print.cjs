/** Prints the results in plain Node, which the test runners must repeat. */
void require('./scenarios.cjs')(require('petrel')).then(console.log)
