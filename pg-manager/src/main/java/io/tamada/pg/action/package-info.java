/// Every drop, kill and deletion: their list, and the executor that performs them.
@NullMarked
package io.tamada.pg.action;

import org.jspecify.annotations.NullMarked;
