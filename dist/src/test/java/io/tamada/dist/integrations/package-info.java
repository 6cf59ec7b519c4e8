/// Tests of the distribution's files for other programs, run with those programs or with fakes of
/// their APIs.
@NullMarked
package io.tamada.dist.integrations;

import org.jspecify.annotations.NullMarked;
