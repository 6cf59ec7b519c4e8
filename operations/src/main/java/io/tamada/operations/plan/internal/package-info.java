/// One pure function for each operation. The client and the REST API only present its result.
@NullMarked
package io.tamada.operations.plan.internal;

import org.jspecify.annotations.NullMarked;
