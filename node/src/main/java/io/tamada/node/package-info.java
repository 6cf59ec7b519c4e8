/// Embeds a complete cluster member, including fencing, in your application. Start with
/// [TamadaNode].
@NullMarked
package io.tamada.node;

import org.jspecify.annotations.NullMarked;
