@NullMarked
package io.tamada.node.doctor;

import org.jspecify.annotations.NullMarked;
