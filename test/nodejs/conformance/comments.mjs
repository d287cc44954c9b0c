// A comment may mention a missing module, as in require('no-such-package') or import 'no-such-package'.
console.log('runs')
